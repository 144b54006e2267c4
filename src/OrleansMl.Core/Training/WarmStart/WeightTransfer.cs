using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>
/// Determines which base weights initialize a network. Inputs and outputs match by the names that <see cref="FeatureMatching"/> aligned,
/// categories and classes by value. A layer list is copied entirely or not at all. Layers downstream of a reinitialized list are reinitialized
/// too, since their inputs change meaning.
/// </summary>
public sealed class WeightTransfer
{
    private readonly Dictionary<string, ParameterTransfer> _parameters = [];
    private readonly List<string> _inputs = [];
    private readonly List<string> _heads = [];

    private WeightTransfer() { }

    /// <summary>The parameters initialized from the base model, by name.</summary>
    public IReadOnlyDictionary<string, ParameterTransfer> Parameters => _parameters;

    /// <summary>The inputs whose weights are at least partly reused.</summary>
    public IReadOnlyList<string> Inputs => _inputs;

    /// <summary>The outputs whose weights are reused.</summary>
    public IReadOnlyList<string> Heads => _heads;

    /// <summary>Whether the layers between inputs and outputs are reused.</summary>
    public bool Trunk { get; private set; }

    /// <summary>Maps each feature of the base trees to its current index, or -1 if absent. Null for a network.</summary>
    public IReadOnlyList<int>? TreeFeatures { get; private set; }

    /// <summary>Determines the compatible weights.</summary>
    public static WeightTransfer Of(ModelPlan plan, ModelPlan start, StartPart part)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(start);
        var transfer = new WeightTransfer();
        if (plan.Trees is not null)
        {
            transfer.AddTrees(plan, start);
            return transfer;
        }
        if (plan.Graph is not null)
        {
            transfer.AddGraph(plan, start);
            return transfer;
        }

        var joined = transfer.AddInputs(plan, start);
        if (transfer._inputs.Count == 0)
            return transfer;
        transfer.Trunk = transfer.AddLayers(
            ParameterNames.Combiner,
            plan.Combiner,
            start.Combiner,
            joined
        );
        if (!transfer.Trunk || part is StartPart.Trunk)
            return transfer;
        foreach (var head in plan.Heads)
        {
            if (
                start.Heads.FirstOrDefault(h => h.Name == head.Name && h.Type == head.Type)
                    is { } then
                && (
                    head.Type is not FeatureType.Category
                    || head.Classes.Intersect(then.Classes).Any()
                )
                && transfer.AddLayers(
                    ParameterNames.Head(head.Name),
                    head.Layers,
                    then.Layers,
                    plan.Combiner.Count == 0 ? joined : null,
                    head.Type is FeatureType.Category ? ClassesOf(head, then) : null
                )
            )
                transfer._heads.Add(head.Name);
        }
        return transfer;
    }

    /// <summary>Copies the base weights over a network's initial weights.</summary>
    /// <param name="specs">The network's arrays.</param>
    /// <param name="arrays">The randomly initialized arrays, modified in place.</param>
    /// <param name="start">Looks up a base array by name.</param>
    public void Apply(
        IReadOnlyList<ParameterSpec> specs,
        IReadOnlyList<float[]> arrays,
        Func<string, (IReadOnlyList<long> Shape, float[] Values)> start
    )
    {
        for (var i = 0; i < specs.Count; i++)
        {
            if (!_parameters.TryGetValue(specs[i].Name, out var transfer))
                continue;
            var (shape, values) = start(specs[i].Name);
            transfer.Apply(values, RowsOf(shape), arrays[i], RowsOf(specs[i].Shape));
        }
    }

    private static long RowsOf(IReadOnlyList<long> shape) => shape.Count == 0 ? 1 : shape[0];

    /// <summary>Reuses an imported graph whole. A head with layers replaces the graph's final layer, and takes its rows for the classes that both have.</summary>
    private void AddGraph(ModelPlan plan, ModelPlan start)
    {
        Trunk = true;
        _inputs.AddRange(plan.Inputs.Select(input => input.Name));
        foreach (var weight in plan.Graph!.Weights)
            _parameters[weight.Name] = new ParameterTransfer();

        foreach (var then in start.Heads)
        {
            var head = plan.Heads.First(now => now.Name == then.Name);
            _heads.Add(head.Name);
            foreach (
                var array in ParameterNames.OfLayers(ParameterNames.Head(head.Name), head.Layers)
            )
                _parameters[array.Name] = new ParameterTransfer(ClassesOf(head, then));
        }
    }

    /// <summary>Reuses trees unchanged: they need all of their inputs, and an output keeps all of its classes.</summary>
    private void AddTrees(ModelPlan plan, ModelPlan start)
    {
        Trunk = true;
        var begins = BeginsOf(plan);
        List<int> features = [];
        foreach (var then in start.Inputs)
        {
            var isThere = plan.Inputs.Any(now =>
                now.Name == then.Name
                && (
                    // Trees never split on the time of a date that was constant, so its scale is free to change.
                    (now.Transform, then.Transform)
                        is (DateTransform, DateTransform)
                    || start.IsExposure(then)
                    || WarmStartTransforms.Continue(now.Transform, then.Transform) is not null
                )
            );
            if (isThere)
                _inputs.Add(then.Name);
            features.AddRange(
                Enumerable
                    .Range(0, then.Width)
                    .Select(place => isThere ? begins[then.Name] + place : -1)
            );
        }
        TreeFeatures = features;
        _heads.AddRange(
            plan.Heads.Where(head =>
                    start.Heads.Any(then =>
                        (then.Name, then.Type) == (head.Name, head.Type)
                        && (
                            head.Classes.Count > 2
                                ? !then.Classes.Except(head.Classes).Any()
                                : then.Classes.SequenceEqual(head.Classes)
                        )
                    )
                )
                .Select(head => head.Name)
        );
    }

    /// <summary>Adds the compatible encoders and maps each combiner input to its index in the base network.</summary>
    private int[] AddInputs(ModelPlan plan, ModelPlan start)
    {
        var begins = BeginsOf(start);
        List<int> joined = [];
        foreach (var input in plan.Inputs)
        {
            var then = start.Inputs.FirstOrDefault(i => i.Name == input.Name);
            var places = then is null ? null : PlacesOf(input, then);
            if (places is not null)
                _inputs.Add(input.Name);
            joined.AddRange(
                (places ?? Enumerable.Repeat(-1, input.Width)).Select(place =>
                    place < 0 ? -1 : begins[input.Name] + place
                )
            );
        }
        return [.. joined];
    }

    /// <summary>Returns each input's offset in the concatenated features.</summary>
    private static Dictionary<string, int> BeginsOf(ModelPlan plan)
    {
        var begins = new Dictionary<string, int>();
        var width = 0;
        foreach (var input in plan.Inputs)
        {
            begins[input.Name] = width;
            width += input.Width;
        }
        return begins;
    }

    private int[]? PlacesOf(InputPlan now, InputPlan then)
    {
        if (WarmStartTransforms.Continue(now.Transform, then.Transform) is null)
            return null;
        foreach (var tuned in ParameterNames.OfTuning(then))
            _parameters[tuned.Name] = new ParameterTransfer();

        var places = WarmStartTransforms.MapFeatureIndices(now.Transform, then.Transform);
        // With no encoder or a one-hot encoder, the features are those of the transform.
        var list = ParameterNames.Encoder(now.Name);
        if (
            ParameterNames.OfLayers(list, now.Encoder).Count == 0
            && ParameterNames.OfLayers(list, then.Encoder).Count == 0
        )
            return places.Length == now.Width ? places : null;
        return AddLayers(list, now.Encoder, then.Encoder, places)
            ? [.. Enumerable.Range(0, now.Width)]
            : null;
    }

    /// <summary>Adds a layer list if its shapes match the base model's, apart from the remapped inputs and outputs.</summary>
    /// <param name="then">The base model's layers.</param>
    /// <param name="inputs">The base index of each input of the first layer; null for the identity mapping.</param>
    /// <param name="outputs">The base index of each output of the last layer; null for the identity mapping.</param>
    private bool AddLayers(
        string list,
        IReadOnlyList<Layer> now,
        IReadOnlyList<Layer> then,
        int[]? inputs,
        int[]? outputs = null
    )
    {
        var here = ParameterNames.OfLayers(list, now);
        var there = ParameterNames.OfLayers(list, then);
        if (here.Count != there.Count || now.Count != then.Count)
            return false;
        var found = new List<(string, ParameterTransfer)>();
        for (var i = 0; i < here.Count; i++)
        {
            var isFirst = here[i]
                .Name.StartsWith(ParameterNames.Layer(list, 0) + ".", StringComparison.Ordinal);
            var isLast = here[i]
                .Name.StartsWith(
                    ParameterNames.Layer(list, now.Count - 1) + ".",
                    StringComparison.Ordinal
                );
            var rows = isLast ? outputs : null;
            var columns = isFirst && here[i].Shape.Count == 2 ? inputs : null;
            if (isFirst && now[0] is EmbeddingLayer)
            {
                rows = inputs;
                columns = null;
            }
            if (
                here[i].Name != there[i].Name
                || here[i].Shape.Count != there[i].Shape.Count
                || Enumerable
                    .Range(0, here[i].Shape.Count)
                    .Any(d =>
                        here[i].Shape[d] != there[i].Shape[d]
                        && (
                            d == 0 ? rows
                            : d == 1 ? columns
                            : null
                        )
                            is null
                    )
            )
                return false;
            found.Add((here[i].Name, new ParameterTransfer(rows, columns)));
        }
        foreach (var (name, transfer) in found)
            _parameters[name] = transfer;
        return true;
    }

    /// <summary>Returns for each class its index in the earlier output; -1 for a new class.</summary>
    public static int[] ClassesOf(HeadPlan now, HeadPlan then)
    {
        ArgumentNullException.ThrowIfNull(now);
        ArgumentNullException.ThrowIfNull(then);
        var places = then
            .Classes.Select((label, i) => (label, i))
            .ToDictionary(pair => pair.label, pair => pair.i);
        return [.. now.Classes.Select(label => places.GetValueOrDefault(label, -1))];
    }
}
