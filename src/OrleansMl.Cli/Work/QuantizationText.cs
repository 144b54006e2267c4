using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Quantization;

[assembly: ResultText<QuantizationText, QuantizationResult>(QuantizeDocument.Kind)]

namespace OrleansMl.Cli.Work;

/// <summary>Shows an INT8 version next to its original.</summary>
internal sealed class QuantizationText : IResultText<QuantizationResult>
{
    public static void Show(CliSession session, QuantizationResult result)
    {
        session.Line($"{result.Model} is the INT8 version of {result.Original}");
        List<(string Name, string Before, string After, string Change)> rows =
        [
            Ratio("size", result.OriginalBytes, result.Bytes, bytes =>
                ByteSize.Format((long)bytes)
            ),
            Ratio(
                "ms for one row",
                result.OriginalMilliseconds,
                result.Milliseconds,
                TextFormat.Number
            ),
        ];
        if (result is { OriginalRowsPerSecond: { } original, RowsPerSecond: { } quantized })
            rows.Add(Ratio("rows/s in batches", original, quantized, rate => $"{rate:N1}"));

        if (result.Comparison is { } scores)
        {
            session.Line(
                $"scored on {scores.Slices.Max(slice => slice.Rows):N0} rows of {scores.Dataset}"
            );
            var against = ComparedEvaluations.Metrics(scores, slice => slice.Against);
            foreach (
                var (name, after) in ComparedEvaluations.Metrics(scores, slice => slice.Metrics)
            )
            {
                if (against.TryGetValue(name, out var before))
                    rows.Add(
                        (
                            name,
                            TextFormat.Number(before),
                            TextFormat.Number(after),
                            $"{after - before:+0.####;-0.####;0}"
                        )
                    );
            }
        }

        session.Table(
            rows,
            ("measure", row => row.Name),
            ("original", row => row.Before),
            ("INT8", row => row.After),
            ("change", row => row.Change)
        );
        foreach (var note in result.Notes.Prepend(result.Comparison?.LabelNote).OfType<string>())
            session.Line($"note: {note}");
        session.Line(
            result.Promotion is { } decision
                ? $"{result.Model} was {(decision.Promoted ? "" : "not ")}promoted to '{decision.Alias}': {decision.Reason}"
                : $"to serve it, run: oml model alias {result.Model.Name} champion {result.Model.Version}"
        );
    }

    private static (string, string, string, string) Ratio(
        string name,
        double before,
        double after,
        Func<double, string> format
    ) => (name, format(before), format(after), $"× {after / before:0.00}");
}
