using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Gives each output feature the graph's own scores if they fit its target, and a new head otherwise.</summary>
internal sealed class GraphHeadPlanner(
    TrainingConfig config,
    PlannedColumns columns,
    ModelStart start,
    GraphReadouts readouts,
    List<string> notes
)
{
    private readonly FeatureNames _names = new([
        .. config.Inputs.Select(input => input.Name),
        .. config.Outputs.Select(output => output.Name),
        .. start.Plan.Heads.Select(head => head.Name),
    ]);

    private GraphStart Graph => start.Graph!;

    private StartConfig From => config.StartFrom!;

    /// <summary>Plans an output, which has one head, or one per tag. Returns none when errors were reported.</summary>
    public IReadOnlyList<PlannedHead> Plan(OutputFeatureConfig output, string path)
    {
        var heads =
            output.Type is FeatureType.Tags
                ? TagHeads.Plan(output, path, 1, columns, _names, start.Plan.Heads)
            : HeadPlanner.Plan(output, path, 1, columns) is { } single ? [single]
            : [];
        if (heads.Count == 0)
            return [];

        var (tensor, isNamed) = OutputOf(output);
        var offers =
            From.Take is StartPart.Trunk ? []
            : start.Plan.Graph is null ? Imported(output, heads, tensor, isNamed)
            : FineTuned(heads);
        List<PlannedHead> planned = [];
        foreach (var head in heads)
        {
            var reused = offers.TryGetValue(head.Name, out var offer)
                ? Reuse(output, path, head, offer.Then, offer.Scores)
                : null;
            if ((reused ?? Create(head, tensor)) is { } result)
                planned.Add(result);
        }

        notes.AddRange(planned.Select(head => Describe(output, head)).Distinct());
        return planned;
    }

    /// <summary>Returns the graph output that belongs to a feature: the one of its name, or else the model's main output.</summary>
    private (string Tensor, bool IsNamed) OutputOf(OutputFeatureConfig output)
    {
        var scored = ModelOutputs
            .Describe(Graph.Signature)
            .Select(each => (each.Name, Scores: (each.Probabilities ?? each.Value).Name))
            .Where(each => Graph.Source.FloatOutputs.Contains(each.Scores))
            .ToList();
        var named = scored
            .OrderBy(each => each.Name != output.Name)
            .FirstOrDefault(each => GraphColumns.Matches(each.Name, output.Name))
            .Scores;
        return (
            named ?? scored.FirstOrDefault().Scores ?? Graph.Source.FloatOutputs[0],
            named is not null
        );
    }

    private Dictionary<string, (HeadPlan Then, GraphHead Scores)> Imported(
        OutputFeatureConfig output,
        IReadOnlyList<HeadPlan> heads,
        string tensor,
        bool isNamed
    )
    {
        // Among several targets, only a name says which one the model was built for.
        if (From.Cut is not null || (config.Outputs.Count > 1 && !isNamed))
            return [];

        // An embedding may have as many elements as there are classes.
        if (IsEmbedding(tensor))
            return [];

        if (output.Type is FeatureType.Vector)
            return readouts.Values(tensor, heads[0].Shape) is { } values
                ? new()
                {
                    [heads[0].Name] = (
                        heads[0] with
                        {
                            TargetShift = 0,
                            TargetScale = 1,
                        },
                        GraphHead.Of(values)
                    ),
                }
                : [];

        var logits =
            output.Type is FeatureType.Number
                ? tensor
                : FinalLayer.LogitsOf(Graph.Source.Index, tensor);
        if (readouts.Scores(logits, tensor) is not { } scores)
            return [];

        var labels = Graph.Labels.Count == Math.Max(2, scores.Width) ? Graph.Labels : [];
        if (output.Type is not FeatureType.Tags)
            return Offer(heads[0], scores, labels) is { } offer
                ? new() { [heads[0].Name] = offer }
                : [];

        List<string> present =
        [
            .. heads.Select(head => head.Tag!.Value).Order(StringComparer.Ordinal),
        ];
        var tags = labels.Count > 0 ? ScoreLabels.SpelledAs(labels, present) : present;
        if (labels.Count == 0 && tags.Count == scores.Width)
            notes.Add(
                $"{start.Version} has no labels, so its scores are assigned to the tags {GraphText.Names(tags)} in this order."
            );
        return heads
            .Where(head => tags.Count == scores.Width && tags.Contains(head.Tag!.Value))
            .ToDictionary(
                head => head.Name,
                head => (head, new GraphHead(scores, tags.IndexOf(head.Tag!.Value), 1))
            );
    }

    /// <summary>Describes an imported output as a head that was trained before; null if its scores mean something else than the target.</summary>
    private (HeadPlan, GraphHead)? Offer(
        HeadPlan head,
        GraphReadout scores,
        IReadOnlyList<string> labels
    )
    {
        var then = head with
        {
            TargetShift = 0,
            TargetScale = 1,
            TargetOffset = null,
            Threshold = null,
            PositiveClass = null,
        };
        if (head.Type is FeatureType.Binary && scores.Width == 2)
        {
            var isFirstTrue = ScoreLabels.IsFirstTrue(labels, head);
            return (
                then,
                GraphHead.Of(scores with { Width = 1, LogOddsSign = isFirstTrue ? -1 : 1 })
            );
        }
        if (head.Type is not FeatureType.Category)
            return scores.Width == 1 ? (then, GraphHead.Of(scores)) : null;

        if (scores.Width == 1)
            scores = scores with { Width = 2, LogOddsSign = 1 };
        var classes = ScoreLabels.ClassesOf(head, labels, scores.Width);
        return classes.Count == scores.Width
            ? (
                then with
                {
                    Classes = classes,
                    PositiveClass = PositiveIn(classes),
                },
                GraphHead.Of(scores)
            )
            : null;
    }

    private int? PositiveIn(IReadOnlyList<string> classes) =>
        classes.ToList().IndexOf(Graph.Signature.PositiveClass ?? "") is >= 0 and var index
            ? index
            : null;

    private Dictionary<string, (HeadPlan Then, GraphHead Scores)> FineTuned(
        IReadOnlyList<HeadPlan> heads
    )
    {
        var earlier = start.Plan.Graph!;
        Dictionary<string, (HeadPlan, GraphHead)> offers = [];
        foreach (var (then, source) in start.Plan.Heads.Zip(earlier.Heads))
        {
            var scores = earlier.ScoresOf(then, source);

            // A flow repeats its configuration, and the cut that created a head must not discard it again.
            var head = heads.FirstOrDefault(now =>
                (now.Column == then.Column || now.Name == then.Name)
                && (now.Type, now.Tag?.Value, now.Share) == (then.Type, then.Tag?.Value, then.Share)
                && now.Shape.SequenceEqual(then.Shape)
            );
            if (head is not null && (From.Cut is null || From.Cut == earlier.Cut))
                offers.TryAdd(head.Name, (then with { Name = head.Name }, scores));
        }
        return offers;
    }

    /// <summary>Returns the head on the scores that the graph has, or on a larger copy of their layer if there are new classes; null if neither is possible.</summary>
    private PlannedHead? Reuse(
        OutputFeatureConfig output,
        string path,
        HeadPlan head,
        HeadPlan then,
        GraphHead scores
    )
    {
        if (head.Tag is not null)
            return new PlannedHead(head with { Layers = [] }, scores, then);

        var isCovered = !head.Classes.Except(then.Classes).Any();
        if (
            head.IntegerClasses != then.IntegerClasses
            || (head.IsOrdered && !head.Classes.SequenceEqual(then.Classes.Intersect(head.Classes)))
        )
            return null;
        if (isCovered)
            return HeadPlanner.Plan(output, path, 1, columns, then, then.Classes) is { } fitted
                ? new PlannedHead(fitted with { Layers = [] }, scores, then)
                : null;

        // A few labels in common with an imported model may be chance, as with ImageNet's thousand classes.
        var common = then.Classes.Intersect(head.Classes).Count();
        var isRelated = start.Plan.Graph is null ? 2 * common > then.Classes.Count : common > 0;
        if (
            !isRelated
            || FinalLayer.Find(Graph.Source.Index, scores.Readout.Tensor) is not { } layer
            || layer.Outputs != then.Classes.Count
        )
            return null;

        var features = GraphHead.Of(
            new GraphReadout(layer.Features, GraphPooling.Flatten, layer.Inputs)
        ) with
        {
            Replaces = layer,
        };
        return HeadPlanner.Plan(output, path, layer.Inputs, columns, then) is { } grown
            ? new PlannedHead(grown, features, then)
            : null;
    }

    private PlannedHead? Create(HeadPlan head, string tensor)
    {
        if (FeaturesOf(tensor) is not { } features)
            return null;

        var layer = new LinearLayer(
            features.Width,
            Math.Max(head.TargetWidth(), head.Classes.Count)
        );
        return new PlannedHead(head with { Layers = [layer] }, GraphHead.Of(features), Then: null);
    }

    private bool IsEmbedding(string tensor) =>
        tensor == Encoders.Output && Encoders.InputOf(Graph.Signature) is not null;

    private GraphReadout? FeaturesOf(string output)
    {
        if (From.Cut is { } cut)
            return readouts.Features(cut, From.Pooling);

        // An encoder's last dense layer is a projection to keep, not a classifier to replace.
        if (IsEmbedding(output))
            return new GraphReadout(
                output,
                GraphPooling.Flatten,
                Encoders.WidthOf(Graph.Signature)
            );

        var index = Graph.Source.Index;
        if (start.Plan is { Graph: { } earlier, Heads: [var first, ..] })
            output =
                first.Layers.Count > 0
                    ? GraphHead.ScoresOf(first.Name)
                    : earlier.FinalName(earlier.Heads[0].Readout.Tensor);

        var logits = FinalLayer.LogitsOf(index, output);
        return
            FinalLayer.Find(index, logits) is { } layer
            && (
                start.Plan.Graph is not null
                || readouts.Scores(logits, output)?.Width == layer.Outputs
            )
            ? new GraphReadout(layer.Features, GraphPooling.Flatten, layer.Inputs)
            : readouts.Features(logits, From.Pooling);
    }

    private string Describe(OutputFeatureConfig output, PlannedHead planned)
    {
        var head = planned.Head;
        var readout = planned.Source.Readout;
        if (head.Layers.Count == 0)
        {
            var order =
                head.Classes.Count > 0 && start.Plan.Graph is null
                    ? $", whose scores belong to the classes {GraphText.Names(head.Classes)} in this order"
                    : "";
            return $"'{output.Name}' is trained on the graph's tensor '{readout.Tensor}'{order}.";
        }
        if (planned.Then is { } then)
            return $"The final layer of '{output.Name}' was extended with the classes {GraphText.Names(head.Classes.Except(then.Classes))}.";

        var pooled = readout switch
        {
            { Pooling: GraphPooling.First } => "the first position of ",
            { Mask: { } mask } => $"the mean over the positions that '{mask}' marks in ",
            { Pooling: GraphPooling.Mean } => "the mean over the positions of ",
            _ => "",
        };
        var reason = From is { Cut: null, Take: StartPart.All }
            ? $"No output of {start.Version} fits '{output.Name}', so it"
            : $"'{output.Name}'";
        return $"{reason} gets a new head on {pooled}the graph's tensor '{readout.Tensor}'. To use another tensor, set start_from.cut.";
    }
}
