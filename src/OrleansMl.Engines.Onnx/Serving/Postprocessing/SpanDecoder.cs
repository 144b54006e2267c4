using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Engines.Onnx.Serving.Preprocessing;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Engines.Onnx.Serving.Postprocessing;

/// <summary>Implements <see cref="SpanOutput"/>.</summary>
/// <param name="roundsUp">Whether runs are padded to the few lengths that a GPU prefers.</param>
internal sealed class SpanDecoder(SpanOutput output, TextFeed feed, bool roundsUp) : IOutputDecoder
{
    private readonly TagScheme _scheme = new(output.Tags);

    public IEnumerable<byte[]> Decode(
        InferenceTensor input,
        Func<int[], IEnumerable<int[]>> divide,
        Func<InferenceTensor[], InferenceTensor> run
    )
    {
        var texts = feed.Split(input);
        var windows = texts
            .SelectMany(text =>
                text.Windows.Select((ids, index) => (Text: text, Index: index, Ids: ids))
            )
            .ToArray();

        foreach (
            var bucket in divide(Array.ConvertAll(windows, window => feed.LengthOf(window.Ids)))
        )
        {
            InferenceTensor[] tokens =
            [
                .. feed.Pad(
                    Array.ConvertAll(bucket, i => (windows[i].Ids, Array.Empty<int>())),
                    roundsUp
                ),
            ];
            var logits = run(tokens);
            if (!logits.Shape.SequenceEqual([.. tokens[0].Shape, output.Tags.Count]))
                throw new InvalidInputException(
                    $"the graph's output '{output.Tensor}' has the shape [{string.Join(", ", logits.Shape)}], expected [{string.Join(", ", tokens[0].Shape)}, {output.Tags.Count}]."
                );

            var values = MemoryMarshal.Cast<byte, float>(logits.Data.Span);
            var width = values.Length / bucket.Length;
            foreach (var (row, i) in bucket.Index())
                windows[i]
                    .Text.Add(
                        windows[i].Index,
                        values.Slice(row * width, width),
                        output.Tags.Count
                    );
        }

        return texts.Select(text =>
            Encoding.UTF8.GetBytes(SpanText.Write(text.Decode(_scheme, output.JoinsCompounds)))
        );
    }
}
