using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Matches a configuration's inputs and outputs to those of the start version by column, because generated names depend on column order.</summary>
internal static class FeatureMatching
{
    /// <summary>Starts the name of a feature without a match. No configured name can start with it.</summary>
    private const string Unmatched = "?";

    /// <summary>Returns the start version with each input and output renamed to its match, so that later steps can compare names.</summary>
    public static ModelStart Align(ModelStart start, TrainingConfig config)
    {
        var inputs = Match(
            [.. start.Plan.Inputs.Select(i => new Feature(i.Name, i.Column, TypeOf(i.Transform)))],
            [
                .. config.Inputs.Select(input => new Feature(input.Name, input.Column, input.Type)),
                .. start
                    .Plan.Inputs.Where(start.Plan.IsExposure)
                    .Select(input => new Feature(input.Name, input.Column, FeatureType.Number)),
            ]
        );
        var heads = Match(
            [
                .. start
                    .Plan.Heads.Where(head => head.Tag is null)
                    .Select(head => new Feature(head.Name, head.Column, head.Type, head.Share)),
            ],
            [.. config.Outputs.Select(FeatureOf)]
        );

        return start with
        {
            Plan = start.Plan with
            {
                Inputs = [.. start.Plan.Inputs.Select(i => i with { Name = inputs[i.Name] })],
                Trees = start.Plan.Trees is not { } trees
                    ? null
                    : trees with
                    {
                        MonotoneConstraints = start.Plan.Inputs.ToDictionary(
                            input => inputs[input.Name],
                            input => trees.DirectionOf(input.Name, input.Column)
                        ),
                    },
                // Tags keep their names: TagHeads gives a tag the name that it had.
                Heads =
                [
                    .. start.Plan.Heads.Select(head =>
                        head.Tag is null ? head with { Name = heads[head.Name] } : head
                    ),
                ],
            },
            StoredPrefixes = inputs
                .Select(pair =>
                    (ParameterNames.Encoder(pair.Value), ParameterNames.Encoder(pair.Key))
                )
                .Concat(
                    heads.Select(pair =>
                        (ParameterNames.Head(pair.Value), ParameterNames.Head(pair.Key))
                    )
                )
                .Where(pair => pair.Item1 != pair.Item2)
                .ToDictionary(),
        };
    }

    /// <summary>Describes, by column, the inputs that are not reused because their type changed, such as <c>'paid' from binary to category</c>.</summary>
    public static Dictionary<string, string> FindTypeChanges(
        ModelPlan model,
        ModelStart start,
        WeightTransfer weights
    )
    {
        var changes = new Dictionary<string, string>();
        var added = model
            .Inputs.Where(input => !weights.Inputs.Contains(input.Name))
            .ToLookup(input => input.Column);
        foreach (var old in start.Plan.Inputs.Where(old => !weights.Inputs.Contains(old.Name)))
        {
            var before = TypeOf(old.Transform);
            foreach (var now in added[old.Column].Select(input => TypeOf(input.Transform)))
            {
                if (now != before)
                    changes[old.Column] = $"'{old.Column}' from {Word(before)} to {Word(now)}";
            }
        }
        return changes;

        static string Word(FeatureType type) => type.ToString().ToLowerInvariant();
    }

    /// <summary>Returns the new name of each earlier feature, by its earlier name.</summary>
    private static Dictionary<string, string> Match(List<Feature> earlier, List<Feature> current)
    {
        var names = new Dictionary<string, string>();
        var used = new HashSet<string>();
        var byColumn = current.ToLookup(feature => feature.Column);
        var earlierColumns = earlier.Select(feature => feature.Column).ToHashSet();

        // Several features may read one column, so the closest matches are made first.
        Pair(old => byColumn[old.Column].Where(now => now.Name == old.Name));
        Pair(old =>
            byColumn[old.Column].Where(now => (now.Type, now.Quantile) == (old.Type, old.Quantile))
        );
        Pair(old =>
            current.Where(now =>
                now.Name == old.Name
                && !byColumn.Contains(old.Column)
                && !earlierColumns.Contains(now.Column)
                && ColumnNames.IsRenamedColumn(old.Name, old.Column, now.Column)
            )
        );

        foreach (var old in earlier)
            names.TryAdd(old.Name, Unmatched + old.Name);
        return names;

        void Pair(Func<Feature, IEnumerable<Feature>> candidates)
        {
            foreach (var old in earlier.Where(old => !names.ContainsKey(old.Name)))
            {
                if (candidates(old).FirstOrDefault(now => used.Add(now.Name)) is { } match)
                    names[old.Name] = match.Name;
            }
        }
    }

    private static Feature FeatureOf(OutputFeatureConfig output) =>
        new(
            output.Name,
            output.Column,
            output.Type switch
            {
                FeatureType.Ordinal => FeatureType.Category,
                FeatureType.Vector => FeatureType.Number,
                var type => type,
            },
            output.Loss.Kind is LossKind.Quantile ? (float)output.Loss.Share : null
        );

    /// <summary>Returns the type of the input that a transform belongs to.</summary>
    public static FeatureType TypeOf(InputTransform transform) =>
        transform switch
        {
            NumberTransform => FeatureType.Number,
            CategoryTransform => FeatureType.Category,
            BinaryTransform => FeatureType.Binary,
            DateTransform => FeatureType.Date,
            TextTransform => FeatureType.Text,
            TagsTransform => FeatureType.Tags,
            VectorTransform vector => vector.Encoder?.Type ?? FeatureType.Vector,
            _ => FeatureType.Image,
        };

    private sealed record Feature(
        string Name,
        string Column,
        FeatureType Type,
        float? Quantile = null
    );
}
