using System.Buffers.Binary;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Serving.Explanations;

/// <summary>Selects and names the class that is explained for each row of a request.</summary>
internal sealed class ExplainedClasses
{
    private const int MaxListed = 20;

    private readonly ModelSignature _signature;
    private readonly ModelOutput? _classifier;
    private readonly List<string> _names;
    private readonly int? _target;

    // A binary output has one element, the probability of the second class.
    private readonly bool _isBinary;
    private readonly bool _isNegated;

    /// <summary>Finds the classes of an output, and the requested one among them.</summary>
    /// <exception cref="InvalidInputException">The output has no such class.</exception>
    public ExplainedClasses(ModelSignature signature, string output, ExplanationRequest explain)
    {
        _signature = signature;
        _classifier = ModelOutputs
            .Describe(signature)
            .FirstOrDefault(each => each.Probabilities?.Name == output);
        _isBinary = _classifier?.Kind is OutputKind.Binary;
        _names = [.. _classifier?.Classes ?? ClassesOfScores(signature, output)];
        _target = explain.Target;
        if (explain.Class is not { } name)
            return;

        if (explain.Target is not null)
            throw new InvalidInputException("explain: specify 'class' or 'target', not both.");
        var index = _names.IndexOf(name);
        if (index < 0)
            throw new InvalidInputException(
                _names.Count == 0
                    ? $"explain.class: the output '{output}' has no class labels, so the class '{name}' cannot be explained."
                    : $"explain.class: expected one of {string.Join(", ", _names.Take(MaxListed))}, got '{name}'."
            );
        _target = _isBinary ? 0 : index;
        _isNegated = _isBinary && index == 0;
    }

    /// <summary>Returns the element to explain for each row: the requested one, or else the served label's. Null stands for the largest.</summary>
    public async ValueTask<int?[]> TargetsAsync(
        IVersionPredictor predictor,
        ModelVersionId version,
        IReadOnlyList<InferenceTensor> inputs,
        int rows,
        CancellationToken cancellationToken
    )
    {
        var targets = new int?[rows];
        Array.Fill(targets, _target);
        if (_target is not null || FindLabelOutput() is not { } label)
            return targets;

        var response = await predictor.PredictAsync(
            version,
            new InferenceRequest { Inputs = inputs, Outputs = [label.Name] },
            cancellationToken
        );
        try
        {
            ReadTargets(response.Outputs[0], label.Threshold, targets);
        }
        finally
        {
            response.Release();
        }
        return targets;
    }

    /// <summary>Converts the attribution of a binary output to its first class, if that class was requested.</summary>
    public AttributionResult Orient(AttributionResult result, bool isLogOdds)
    {
        if (!_isNegated)
            return result;

        var total = isLogOdds ? 0 : 1;
        return new AttributionResult(
            total - result.Value,
            total - result.Base,
            [.. result.Contributions.Select(value => 0 - value)]
        );
    }

    /// <summary>Returns the output <c>explained_class</c>, or nothing if the classes have no labels.</summary>
    public IReadOnlyList<InferenceTensor> Outputs(IReadOnlyList<int> targets)
    {
        if (_names.Count == 0)
            return [];

        var data = new List<byte>();
        var length = new byte[sizeof(int)];
        foreach (var target in targets)
        {
            var name = _isBinary
                ? _names[_isNegated ? 0 : 1]
                : _names.ElementAtOrDefault(target) ?? $"{target}";
            var text = Encoding.UTF8.GetBytes(name);
            BinaryPrimitives.WriteInt32LittleEndian(length, text.Length);
            data.AddRange(length);
            data.AddRange(text);
        }
        return
        [
            new InferenceTensor
            {
                Name = "explained_class",
                Datatype = TensorDatatypes.Bytes,
                Shape = [targets.Count],
                Data = data.ToArray(),
            },
        ];
    }

    // In a model without probabilities, the classes belong to the first output of the right width.
    private static IReadOnlyList<string> ClassesOfScores(ModelSignature signature, string output)
    {
        if (
            ModelOutputs
                .Describe(signature)
                .Any(each => each is { Kind: OutputKind.Category, Probabilities: not null })
        )
            return [];

        var labels = signature.ClassLabels;
        var scores = signature.Outputs.FirstOrDefault(o =>
            o.Shape is [_, var width] && (width < 0 || width == labels.Count)
        );
        return scores?.Name == output ? labels : [];
    }

    // Only a decision threshold or an imported model's own rule can make the label differ from the most probable class.
    private TensorSignature? FindLabelOutput() =>
        _classifier is { Kind: OutputKind.Category, IsLabeled: true, Value: var label }
        && (label.Threshold is not null || label.Name == _signature.LabelOutput)
            ? label
            : null;

    private void ReadTargets(InferenceTensor labels, DecisionThreshold? threshold, int?[] targets)
    {
        if (TensorElement.Elements(labels) != targets.Length)
            return;

        var offset = 0;
        for (var row = 0; row < targets.Length; row++)
        {
            var value = TensorElement.Category(labels.Datatype, labels.Data.Span, row, ref offset);
            var label = _signature.LabelOf(value ?? "");
            if (threshold is not null)
                targets[row] =
                    label == threshold.PositiveClass
                        ? threshold.PositiveIndex
                        : 1 - threshold.PositiveIndex;
            else if (_names.IndexOf(label) is >= 0 and var index)
                targets[row] = index;
        }
    }
}
