using System.Globalization;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.ModelImport;

/// <summary>
/// Reduces a model that ML.NET exported to its predictions. The export has an input and an output for every column of the training
/// data, including the label, and keeps the names of its classes in nodes that compute nothing.
/// </summary>
public sealed class MlNetExport
{
    private const string Label = "PredictedLabel.output";
    private const string Score = "Score.output";
    private const string Probability = "Probability.output";
    private const string Probabilities = "probabilities";
    private const int HeaderBytes = 32;

    private readonly GraphProto _graph;
    private IReadOnlyList<string> _classes = [];
    private string? _probabilities;
    private bool _isRegression;

    private MlNetExport(GraphProto graph) => _graph = graph;

    /// <summary>What was removed, for the version's notes.</summary>
    public string Note { get; private set; } = "";

    /// <summary>Writes the reduced model. Returns null if the file is not a predictor that ML.NET exported.</summary>
    public static MlNetExport? TryReduce(Func<Stream> open, Func<Stream> create)
    {
        ArgumentNullException.ThrowIfNull(open);
        ArgumentNullException.ThrowIfNull(create);
        if (
            TryRead(open) is not { } model
            || !model.Graph.Output.Any(output => output.Name is Score or Label)
        )
            return null;

        var export = new MlNetExport(model.Graph);
        export.Reduce();
        using var target = create();
        model.Write(target);
        return export;
    }

    /// <summary>Adds the task and the classes to the reduced model's signature.</summary>
    public ModelSignature Describe(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        if (_classes.Count == 0)
            return _isRegression ? signature with { Task = "regression" } : signature;

        return signature with
        {
            Task = "classification",
            ClassLabels = _classes,
            LabelOutput = Label,
            ProbabilitiesOutput = _probabilities,
        };
    }

    private static OnnxModel? TryRead(Func<Stream> open)
    {
        // The producer's name follows the format's version, so other files need not be parsed.
        Span<byte> head = stackalloc byte[HeaderBytes];
        using (var file = open())
            head = head[..file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)];

        try
        {
            return head.IndexOf("\u0012\u0006ML.NET"u8) < 0 ? null : OnnxModel.Read(open);
        }
        catch (InvalidDataException)
        {
            // The engine decides which files are valid.
            return null;
        }
    }

    private static ValueInfoProto Declare(string name, DataType type, long width) =>
        new()
        {
            Name = name,
            Type = new TypeProto
            {
                TensorType = new()
                {
                    ElemType = (int)type,
                    Shape = new()
                    {
                        Dim =
                        {
                            new TensorShapeProto.Types.Dimension { DimValue = -1 },
                            new TensorShapeProto.Types.Dimension { DimValue = width },
                        },
                    },
                },
            },
        };

    private void Reduce()
    {
        var label = FindOutput(Label);
        var score = FindOutput(Score);
        var width = score?.Shape() is [_, var scores] ? scores : 0;
        _isRegression = label is null && width == 1;
        if (label?.Type() is DataType.Bool)
            AddBinary();
        else if (
            label is not null
            && FindClasses() is var classes
            && classes.Count == width
            && width > 1
        )
            AddClasses(label, classes);

        _graph.KeepOnly([
            .. _graph
                .Output.Select(output => output.Name)
                .Where(name => name is Label or Score or Probability or Probabilities),
        ]);

        var used = _graph.Node.SelectMany(node => node.AllInputs()).ToHashSet();
        var unused = _graph
            .Input.Select(input => input.Name)
            .Where(name => !used.Contains(name))
            .ToList();
        _graph.Input.RemoveWhere(input => !used.Contains(input.Name));
        Note =
            unused.Count == 0
                ? "The model was exported by ML.NET. Only its predictions were kept as outputs."
                : $"The model was exported by ML.NET. Only its predictions were kept as outputs, and the inputs that they do not depend on were removed: {string.Join(", ", unused)}.";
    }

    private void AddBinary()
    {
        _classes = ["false", "true"];
        if (FindOutput(Probability) is null)
            return;

        var writer = new GraphWriter(_graph);
        var ofFalse = writer.Node("Sub", [writer.Floats([], 1), Probability]);
        _probabilities = writer.Node(
            "Concat",
            [ofFalse, Probability],
            [GraphWriter.Integer("axis", 1)],
            Probabilities
        );
        _graph.Output.Add(Declare(Probabilities, DataType.Float, 2));
    }

    private void AddClasses(ValueInfoProto label, IReadOnlyList<string> classes)
    {
        _classes = classes;
        var source = Sources(Score)
            .FirstOrDefault(node => node.OpType is not ("Identity" or "Cast" or "Max" or "Concat"));
        if (
            source?.OpType is "Softmax" or "Div"
            || source?.Find("post_transform")?.S.ToStringUtf8() is "SOFTMAX"
        )
            _probabilities = Score;
        if (label.Type() is DataType.String)
            return;

        // Without MapKeyToValue, the label is a key that counts from 1. With it, the label may be a float.
        _graph.Node.RemoveWhere(node => node.Output.Contains(Label));
        _graph.ValueInfo.RemoveWhere(value => value.Name == Label);
        var writer = new GraphWriter(_graph);
        var best = writer.Node(
            "ArgMax",
            [Score],
            [GraphWriter.Integer("axis", 1), GraphWriter.Integer("keepdims", 1)]
        );
        writer.Node("Gather", [writer.Texts(classes), best], output: Label);
        label.Type.TensorType.ElemType = (int)DataType.String;
    }

    // Only labels that are strings have slot names. Other labels are the values of MapKeyToValue.
    private List<string> FindClasses()
    {
        if (
            _graph
                .Node.FirstOrDefault(node => node.Input.Contains("mlnet.Score.SlotNames"))
                ?.Find("keys_strings") is
            { } names
        )
            return [.. names.Strings.Select(name => name.ToStringUtf8())];

        var values = Sources(Label)
            .TakeWhile(node => node.OpType is "Identity" or "Cast" or "LabelEncoder")
            .SelectMany(node => node.Attribute)
            .FirstOrDefault(attribute =>
                attribute.Name.StartsWith("values_", StringComparison.Ordinal)
            );
        return values is null
            ? []
            :
            [
                .. values.Strings.Select(name => name.ToStringUtf8()),
                .. values.Ints.Select(number => number.ToString(CultureInfo.InvariantCulture)),
                .. values.Floats.Select(number => number.ToString(CultureInfo.InvariantCulture)),
            ];
    }

    /// <summary>Follows each node's first input back from a tensor.</summary>
    private IEnumerable<NodeProto> Sources(string tensor)
    {
        for (
            var steps = 0;
            steps < _graph.Node.Count
                && _graph.Node.FirstOrDefault(node => node.Output.Contains(tensor))
                    is { Input.Count: > 0 } source;
            steps++
        )
        {
            yield return source;
            tensor = source.Input[0];
        }
    }

    private ValueInfoProto? FindOutput(string name) =>
        _graph.Output.FirstOrDefault(output => output.Name == name);
}
