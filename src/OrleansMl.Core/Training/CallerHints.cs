using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Incidents;

namespace OrleansMl.Core.Training;

/// <summary>What a version remembers of its training table to help its callers: the plausible numbers, and the columns that it does not use.</summary>
public static class CallerHints
{
    /// <summary>Records the hints of a run.</summary>
    /// <param name="label">The column of a regression; null for other tasks.</param>
    /// <param name="choseInputs">Whether training chose the inputs among all columns.</param>
    /// <param name="isPrivate">Whether the model must reveal nothing about its rows.</param>
    public static DataRequirement AddTo(
        DataRequirement requirement,
        ModelSignature signature,
        DatasetManifest rows,
        string? label,
        bool choseInputs,
        bool isPrivate
    )
    {
        var statistics = rows
            .Statistics.SelectMany(split => split.Columns)
            .ToLookup(column => column.Column);
        var numbers = signature
            .Inputs.Where(input =>
                input
                    is { Kind: ColumnKind.Number or ColumnKind.Integer, Datatype: "FP32" or "FP64" }
            )
            .Select(input => input.Name)
            .ToHashSet();
        List<string> ignored =
        [
            .. rows
                .Schema.Select(column => column.Name)
                .Except(
                    requirement.Inputs.SelectMany(input => new[] { input.Column, input.Input })
                ),
        ];
        return requirement with
        {
            Inputs =
            [
                .. requirement.Inputs.Select(input =>
                    !isPrivate && numbers.Contains(input.Input)
                        ? input with
                        {
                            Plausible = OfAllSplits(input.Column) is { } own
                                ? PlausibleRanges.ForModel(own)
                                : null,
                        }
                        : input
                ),
            ],
            IgnoredColumns = choseInputs && ignored.Count > 0 ? ignored : null,
            Labels =
                !isPrivate
                && label is not null
                && OfAllSplits(label) is { Minimum: { } low, Maximum: { } high }
                && low < high
                    ? PlausibleRanges.Round(low, high)
                    : null,
        };

        // An update learns the rows of every split.
        ColumnStatistics? OfAllSplits(string column) =>
            statistics[column].MaxBy(split => split.Count) is { } largest
                ? largest with
                {
                    Minimum = statistics[column].Min(split => split.Minimum),
                    Maximum = statistics[column].Max(split => split.Maximum),
                }
                : null;
    }

    /// <summary>Returns a version's signature with its hints.</summary>
    public static ModelSignature AddTo(ModelSignature signature, DataRequirement? requirement)
    {
        if (
            requirement is null
            || (
                requirement.IgnoredColumns is null
                && requirement.Inputs.All(input => input.Plausible is null)
            )
        )
            return signature;

        var ranges = requirement.Inputs.ToLookup(input => input.Input, input => input.Plausible);
        return signature with
        {
            Inputs =
            [
                .. signature.Inputs.Select(input =>
                    input with
                    {
                        Plausible = ranges[input.Name].FirstOrDefault(),
                    }
                ),
            ],
            IgnoredColumns = requirement.IgnoredColumns,
        };
    }
}
