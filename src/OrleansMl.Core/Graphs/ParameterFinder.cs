using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Distinguishes a graph's parameters from its other constants, such as masks, scales and position tables. ONNX does not mark them, so
/// the way in which each initializer is used decides, unless the file lists them.
/// </summary>
internal sealed class ParameterFinder
{
    /// <summary>Attention masks use infinity, or a number at least this large.</summary>
    private const float MaskValue = 1e4f;

    private const int InspectedElements = 1 << 16;

    /// <summary>Smaller constants are usually the means and deviations of an image's channels.</summary>
    private const int MinDoubtfulElements = 5;

    /// <summary>Bounds the time that a graph can cost in which many constants share a long path.</summary>
    private const int MaxVisits = 20_000_000;

    // The later ones come from weight and spectral normalization.
    private static readonly string[] ParameterSuffixes =
    [
        ".weight",
        ".bias",
        ".weight_g",
        ".weight_orig",
        ".original",
        ".original0",
        ".original1",
    ];

    private static readonly string[] BufferWords =
    [
        "running_",
        "moving_",
        "mask",
        "inv_freq",
        "coords",
    ];

    private readonly OnnxModel _model;
    private readonly GraphIndex _index;
    private readonly bool _keepsNames;

    /// <summary>The tensors that depend on a graph input.</summary>
    private readonly HashSet<string> _activations;

    /// <summary>The tensors that have passed through a layer with weights.</summary>
    private readonly HashSet<string> _hidden = [];

    private long _visits;

    private ParameterFinder(OnnxModel model)
    {
        _model = model;
        _index = new GraphIndex(model.Graph);
        _keepsNames = model.Graph.Initializer.Any(tensor => HasParameterName(tensor.Name));
        _activations = [.. model.Graph.Input.Select(input => input.Name)];
        foreach (var node in _index.NodesFor(model.Graph.Output.Select(output => output.Name)))
        {
            if (
                node.OpType is not ("Shape" or "Size")
                && node.AllInputs().Any(_activations.Contains)
            )
                _activations.UnionWith(node.Output);
            if (node.AllInputs().Any(_hidden.Contains) || node.WithNested().Any(ReadsWeights))
                _hidden.UnionWith(node.Output);

            // What a loop body or a branch computes from its inputs counts as hidden.
            foreach (var subgraph in node.WithNested().SelectMany(OnnxNodes.Subgraphs))
                AddSubgraph(subgraph);
        }
    }

    /// <summary>Returns the parameters in the order of the initializers, and the other constants that might be parameters.</summary>
    /// <param name="declared">Whether each weight is trainable, by name; null if the file does not list its weights.</param>
    public static (List<GraphParameter> Parameters, List<string> Doubtful) Find(
        OnnxModel model,
        IReadOnlyDictionary<string, bool>? declared
    )
    {
        var finder = new ParameterFinder(model);
        var candidates = model
            .Graph.Initializer.Where(tensor => tensor.Type().IsFloat() && tensor.Elements() > 0)
            .ToList();

        // Some exporters write their weights as Constant nodes.
        if (
            declared is null
            && !candidates.TrueForAll(tensor => model.Literals.Contains(tensor.Name))
        )
            candidates.RemoveAll(tensor => model.Literals.Contains(tensor.Name));

        var found = candidates
            .Select(tensor => finder.Classify(tensor, declared))
            .OfType<GraphParameter>()
            .ToList();
        if (declared is not null)
            return (found, []);

        HashSet<string> names = [.. found.Select(parameter => parameter.Name)];
        return (
            found.ConvertAll(parameter =>
                parameter with
                {
                    IsStandalone =
                        parameter.StatisticOf is { } scale && finder.IsOnes(scale, names),
                }
            ),
            [
                .. candidates
                    .Where(tensor => !names.Contains(tensor.Name) && finder.IsDoubtful(tensor))
                    .Select(tensor => tensor.Name),
            ]
        );
    }

    private static bool HasParameterName(string name) =>
        Array.Exists(ParameterSuffixes, suffix => name.EndsWith(suffix, StringComparison.Ordinal));

    private static bool IsWeightInput(NodeProto node, int input) =>
        node.OpType switch
        {
            "Conv" or "ConvTranspose" => input is 1 or 2,
            "Gemm" or "MatMul" or "Einsum" => true,
            "LSTM" or "GRU" or "RNN" => input is 1 or 2 or 3 or 7,
            "PRelu" => input == 1,
            _ => false,
        };

    private static bool IsNormalization(NodeProto node) =>
        node.OpType.EndsWith("Normalization", StringComparison.Ordinal);

    private static bool IsUniform(float[] values) => !values.AsSpan().ContainsAnyExcept(values[0]);

    private void AddSubgraph(GraphProto subgraph)
    {
        _activations.UnionWith(subgraph.Input.Select(input => input.Name));
        foreach (var node in subgraph.Node.Where(node => node.Input.Any(_activations.Contains)))
        {
            _activations.UnionWith(node.Output);
            _hidden.UnionWith(node.Output);
        }
    }

    private bool ReadsWeights(NodeProto node) =>
        IsWeightInput(node, 1)
        || IsNormalization(node)
        || (
            node is { OpType: "Gather", Input: [var table, ..] }
            && _index.InitializerOf(table) is { Dims.Count: > 1 }
        );

    private GraphParameter? Classify(
        TensorProto tensor,
        IReadOnlyDictionary<string, bool>? declared
    )
    {
        var uses = UsesOf(tensor.Name);
        if (uses.Count == 0)
            return null;

        var parameter = new GraphParameter(
            tensor.Name,
            PathOf(tensor.Name, uses[0]),
            [.. tensor.Dims]
        );
        if (uses.TrueForAll(use => use is ({ OpType: "BatchNormalization" }, 3 or 4)))
        {
            bool? isUpdated =
                declared is not null && declared.TryGetValue(tensor.Name, out var flag)
                    ? flag
                    : null;
            return parameter with
            {
                StatisticOf = uses[0].Node.Input[1],
                IsFrozen = isUpdated == false,
                IsStandalone = isUpdated == true,
            };
        }

        if (declared is not null)
            return declared.TryGetValue(tensor.Name, out var isTrainable)
                ? parameter with
                {
                    IsFrozen = !isTrainable,
                }
                : null;

        return uses.Exists(use => IsWeight(tensor, use.Node, use.Input)) ? parameter : null;
    }

    /// <summary>Returns the nodes that compute with a constant, after any nodes that only rearrange or bound it.</summary>
    private List<(NodeProto Node, int Input)> UsesOf(string name)
    {
        List<(NodeProto, int)> uses = [];
        HashSet<string> seen = [name];
        Queue<string> pending = new([name]);
        while (pending.TryDequeue(out var tensor))
        {
            foreach (var (node, input) in _index.DirectUsesOf(tensor))
            {
                _visits += node.Input.Count + node.Output.Count;
                if (_visits > MaxVisits)
                    throw new InvalidDataException(
                        "its constants pass through too many nodes to find its parameters."
                    );

                if (Rearranges(node, input))
                    node.Output.Where(seen.Add).ToList().ForEach(pending.Enqueue);
                else if (node.OpType is not ("Shape" or "Size" or "CastLike"))
                    uses.Add((node, input));
            }
        }
        return uses;
    }

    private bool Rearranges(NodeProto node, int input) =>
        node.OpType switch
        {
            "Identity"
            or "Cast"
            or "CastLike"
            or "Transpose"
            or "Reshape"
            or "Flatten"
            or "Squeeze"
            or "Unsqueeze"
            or "Slice"
            or "Split"
            or "Expand"
            or "Tile" => input == 0,
            // A learned scale is often kept in a range.
            "Concat" or "Exp" or "Clip" or "Min" or "Sigmoid" or "Tanh" or "Softplus" =>
                !node.Input.Any(_activations.Contains),
            _ => false,
        };

    private bool IsWeight(TensorProto tensor, NodeProto node, int input)
    {
        if (HasParameterName(tensor.Name))
            return true;

        if (tensor.Dims.Count == 0)
            return false;

        // Zeros can stand for an initial state, or for a missing bias. Rotary frequencies are multiplied with the positions.
        if (IsWeightInput(node, input))
        {
            var mayBePlaceholder = input == 0 || (input > 1 && NodeScopes.IsFromDynamo(node));
            return !(mayBePlaceholder && IsGeneratedFill(tensor))
                && !(node.OpType is "MatMul" or "Einsum" && IsFrequencies(tensor));
        }

        // A constant that is normalized is a standardized kernel.
        if (IsNormalization(node) && input == 0)
            return !IsBuffer(tensor) && !IsGeneratedFill(tensor);

        // A normalization without parameters is exported with ones and zeros, under generated names.
        if (IsNormalization(node))
            return input is 1 or 2 && !IsGeneratedFill(tensor) && !IsGroupPlaceholder(tensor, node);

        return node.OpType switch
        {
            "Gather" => input == 0 && tensor.Dims.Count > 1 && !IsBuffer(tensor),
            "Add" or "Mul" or "Concat" => IsElementwiseWeight(tensor, node),
            _ => false,
        };
    }

    private bool IsElementwiseWeight(TensorProto tensor, NodeProto node)
    {
        if (IsBuffer(tensor))
            return false;
        if (
            node.OpType == "Add"
            && node.Input.Any(name =>
                _index.ProducerOf(name) is { OpType: "MatMul" } product
                && !product.Input.All(_activations.Contains)
            )
        )
            return true;

        // Before the first layer, such constants standardize the inputs.
        return tensor.Elements() > 1
            && node.Input.Any(_hidden.Contains)
            && !IsGeneratedFill(tensor);
    }

    /// <summary>Recognizes the scale that stands in for none.</summary>
    private bool IsOnes(string scale, HashSet<string> parameters) =>
        !parameters.Contains(scale)
        && _index.InitializerOf(scale) is { } tensor
        && tensor.Type().IsFloat()
        && Array.TrueForAll(_model.ReadFloats(tensor, InspectedElements), value => value == 1);

    private bool IsDoubtful(TensorProto tensor) =>
        tensor.Elements() >= MinDoubtfulElements
        && !IsBuffer(tensor)
        && !IsFrequencies(tensor)
        && !IsUniform(_model.ReadFloats(tensor, InspectedElements));

    private bool IsGeneratedFill(TensorProto tensor) =>
        _keepsNames
        && GeneratedNames.IsGenerated(tensor.Name)
        && _model.ReadFloats(tensor, InspectedElements) is [0 or 1, ..] values
        && IsUniform(values);

    // PyTorch exports group normalization as an instance normalization of reshaped groups, followed by the real scale and bias.
    private bool IsGroupPlaceholder(TensorProto tensor, NodeProto node) =>
        node.OpType == "InstanceNormalization"
        && _index.ProducerOf(node.Input[0])?.OpType == "Reshape"
        && IsUniform(_model.ReadFloats(tensor, InspectedElements));

    /// <summary>Recognizes masks, and sinusoidal tables by their row for position 0.</summary>
    private bool IsBuffer(TensorProto tensor)
    {
        var leaf = tensor.Name[(tensor.Name.LastIndexOfAny(['.', '/']) + 1)..];
        if (
            !leaf.Contains("token", StringComparison.Ordinal)
            && Array.Exists(BufferWords, word => leaf.Contains(word, StringComparison.Ordinal))
        )
            return true;

        var values = _model.ReadFloats(tensor, InspectedElements);
        if (Array.Exists(values, value => !(Math.Abs(value) < MaskValue)))
            return true;

        if (IsUniform(values))
            return false;
        if (Array.TrueForAll(values, float.IsInteger))
            return true;

        // An embedding table may begin with the zeros of its padding token. A table of sines continues with sin(1).
        var firstRow = values.Take((int)tensor.Dims[^1]).ToList();
        return firstRow.TrueForAll(value => value is 0 or 1)
            && (
                firstRow.Contains(1)
                || Math.Abs(values.ElementAtOrDefault(firstRow.Count) - MathF.Sin(1)) < 1e-3
            );
    }

    /// <summary>Recognizes a vector of rotary frequencies, which fall from 1.</summary>
    private bool IsFrequencies(TensorProto tensor) =>
        tensor.Name.Contains("inv_freq", StringComparison.Ordinal)
        || (
            tensor.Dims.Count(size => size > 1) <= 1
            && _model.ReadFloats(tensor, InspectedElements) is [1, ..] values
            && values.Zip(values.Skip(1)).All(pair => pair.First > pair.Second && pair.Second > 0)
        );

    private string PathOf(string name, (NodeProto Node, int Input) use)
    {
        // The newer exporter names a bias that it folded from batch normalization after the layer's input.
        var isFoldedBias =
            use.Input == 2
            && name.EndsWith("_bias", StringComparison.Ordinal)
            && !name.Contains('.', StringComparison.Ordinal);
        if (!isFoldedBias && !GeneratedNames.IsGenerated(name))
            return name;

        var role = NodeScopes.RoleOf(use.Node, use.Input);
        var scope = ScopeOfSibling(use.Node) ?? NodeScopes.Of(use.Node);
        return scope.Length == 0 ? name : $"{scope}.{role}";
    }

    /// <summary>Returns the module of a layer's other parameter, whose name the exporter may have kept.</summary>
    private string? ScopeOfSibling(NodeProto node)
    {
        var sums = (node.OpType == "MatMul" ? node.Output.Take(1) : [])
            .SelectMany(_index.UsesOf)
            .Select(use => use.Node)
            .Where(next => next.OpType == "Add");
        var sibling = (node.OpType == "Concat" ? [] : node.Input.AsEnumerable())
            .Concat(sums.Take(1).SelectMany(sum => sum.Input))
            .FirstOrDefault(HasParameterName);
        return sibling?[..sibling.LastIndexOf('.')];
    }
}
