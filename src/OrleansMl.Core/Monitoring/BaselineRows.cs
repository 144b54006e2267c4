using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring;

/// <summary>Builds the baseline values that replace masked features.</summary>
internal static class BaselineRows
{
    /// <summary>Builds one input row consisting entirely of baseline values.</summary>
    /// <exception cref="InvalidInputException">The mean baseline was requested, but the training data's mean is unknown.</exception>
    public static ReadOnlyMemory<byte> Of(
        InferenceTensor row,
        ExplanationBaseline baseline,
        VersionProfile? profile
    )
    {
        var elements = (int)row.Shape.Skip(1).Aggregate(1L, (a, b) => a * b);
        if (baseline == ExplanationBaseline.Zero)
            return row.Datatype == TensorDatatypes.Bytes
                ? new byte[sizeof(uint) * elements]
                : new byte[row.Data.Length];
        if (
            profile?.Packed is { } packed
            && PackedInputs.Unpack(packed, row) is { Count: > 1 } columns
        )
            return PackedInputs
                .Join(
                    row.Name,
                    [
                        .. columns.Select(column =>
                            column with
                            {
                                Data = Of(column, baseline, profile),
                            }
                        ),
                    ]
                )
                .Data;

        var feature = profile?.Features.FirstOrDefault(f => !f.IsOutput && f.Name == row.Name);
        if (feature is { IsCategory: true, Expected.Count: > 0 })
            return Category(row, feature.Categories[0], elements);
        if (feature?.ImputedInteger is { } imputed)
            return Category(row, imputed, elements);
        if (feature?.Mean is { } mean)
            return Number(row, mean / feature.Scale);
        if (profile?.Declared.FirstOrDefault(input => input.Name == row.Name) is { } declared)
            return Declared(row, declared, elements);
        throw new InvalidInputException(
            $"explain: the training mean of the input '{row.Name}' is unknown. In the serving policy, set 'watch.reference' to the training dataset. Alternatively, request the baseline 'zero', or import the model with --dataset and --columns."
        )
        {
            Cause = ErrorCauses.UnknownTrainingMean,
        };
    }

    private static ReadOnlyMemory<byte> Declared(
        InferenceTensor row,
        TensorSignature input,
        int elements
    ) =>
        (input.ImputedValue ?? input.Values.ElementAtOrDefault(0)) switch
        {
            null or "" => Of(row, ExplanationBaseline.Zero, profile: null),
            var text
                when input is { Kind: ColumnKind.Date, Datatype: "INT64" }
                    && DatasetDates.TryParse(text, out var date) => Number(row, date),
            var text => Category(row, text, elements),
        };

    private static byte[] Category(InferenceTensor row, string category, int elements) =>
        row.Datatype == TensorDatatypes.Bytes
            ? TensorValues.OfTexts(Enumerable.Repeat(category, elements))
            : Number(
                row,
                category == "true" ? 1
                    : category == "false" ? 0
                    : double.Parse(category, CultureInfo.InvariantCulture)
            );

    private static byte[] Number(InferenceTensor row, double value)
    {
        var data = new byte[row.Data.Length];
        var size = TensorDatatypes.SizeOf(row.Datatype) ?? 1;
        for (var at = 0; at < data.Length; at += size)
            TensorValues.Write(row.Datatype, data.AsSpan(at, size), value, (long)Math.Round(value));
        return data;
    }
}
