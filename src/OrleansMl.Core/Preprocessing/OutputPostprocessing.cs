using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Preprocessing;

/// <summary>Converts an output of the ONNX graph into a prediction that refers to the request's own text or image.</summary>
/// <param name="Name">The output's name in responses. It has one BYTES element per row.</param>
/// <param name="Input">The preprocessed input that it refers to, which must be the model's only one.</param>
/// <param name="Tensor">The graph's FP32 output that it replaces.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(MaskOutput), "mask")]
[JsonDerivedType(typeof(SpanOutput), "spans")]
public abstract record OutputPostprocessing(string Name, string Input, string Tensor)
{
    /// <summary>Returns the outputs that callers see, given those of the graph.</summary>
    public IReadOnlyList<TensorSignature> Apply(IEnumerable<TensorSignature> outputs) =>
        [
            .. outputs.Select(output =>
                output.Name != Tensor
                    ? output
                    : new TensorSignature
                    {
                        Name = Name,
                        Datatype = "BYTES",
                        Shape = [output.Shape[0]],
                        Dimensions = output.Dimensions?.Take(1).ToList(),
                    }
            ),
        ];

    /// <summary>Returns an input's preprocessing with the changes that the step needs.</summary>
    public virtual InputPreprocessing Adapt(InputPreprocessing input) => input;

    /// <summary>Returns whether the step can refer to an input and read a graph output of some shape.</summary>
    public abstract bool Fits(InputPreprocessing input, IReadOnlyList<long> shape);
}
