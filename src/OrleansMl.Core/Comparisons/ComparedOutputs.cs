using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Comparisons;

/// <summary>Finds the comparable outputs of two model versions.</summary>
internal static class ComparedOutputs
{
    /// <summary>Returns the shared outputs for each of one or two versions, in matching order.</summary>
    /// <exception cref="InvalidInputException">There are no comparable outputs.</exception>
    public static IReadOnlyList<ComparedOutput>[] Pair(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset
    )
    {
        var found = models
            .Select(
                IReadOnlyList<ComparedOutput> (model) =>
                    [
                        .. ComparedOutput.Of(model, dataset.Schema),
                        .. ComparedTags.Of(model, models, dataset),
                    ]
            )
            .ToArray();
        for (var i = 0; i < found.Length; i++)
        {
            if (found[i].Count > 0)
                continue;
            // Other tools name an output 'label' regardless of its target, so assume it predicts the same target as the other model.
            found[i] =
                models[i].Lineage.Config is null
                && found[^(i + 1)] is [{ Evaluator: not TagEvaluator } only]
                    ?
                    [
                        only with
                        {
                            Signature = models[i].Signature,
                            PositiveClass = models[i].Signature.PositiveClass,
                        },
                    ]
                    : throw new InvalidInputException(
                        $"Dataset {dataset.Id} has no ground truth column for model {models[i].Id}. The dataset needs a column with the true values of {string.Join(", ", models[i].Signature.Outputs.Select(output => $"'{output.Column ?? output.Name}'"))}.{(models[i].Lineage.Config is null ? " To name that column, import the model with --target COLUMN." : "")}"
                    );
        }
        if (found is not [var own, var others])
            return
            [
                [
                    .. found[0]
                        .Select(output =>
                            output with
                            {
                                PositiveClass = output.PositiveClass
                                    ?? output.InferPositiveClass(dataset),
                            }
                        ),
                ],
            ];

        // Both versions must be scored on the same class, and with the same weights.
        List<ComparedOutput> shared =
        [
            .. own.Where(output => others.Any(output.IsLike))
                .Select(output =>
                    output with
                    {
                        PositiveClass = output.PositiveClass
                            ?? others.First(output.IsLike).PositiveClass
                            ?? output.InferPositiveClass(dataset),
                        SampleWeight = output.SampleWeight
                            ?? others.First(output.IsLike).SampleWeight,
                    }
                ),
        ];
        return shared.Count > 0
            ?
            [
                shared,
                [
                    .. shared.Select(output =>
                        others.First(output.IsLike) with
                        {
                            PositiveClass = output.PositiveClass,
                        }
                    ),
                ],
            ]
            : throw new InvalidInputException(
                $"Cannot compare the models: {models[0].Id} predicts {Describe(own)}, but {models[1].Id} predicts {Describe(others)}. The models must have at least one target in common."
            );
    }

    private static string Describe(IEnumerable<ComparedOutput> outputs) =>
        string.Join(
            ", ",
            outputs.Select(output =>
                $"{(output.Share is { } share ? $"the quantile {share} of " : "")}'{output.Truth.Name}'"
            )
        );
}
