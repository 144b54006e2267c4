using System.Text.Json.Serialization;

namespace OrleansMl.Core.Preprocessing;

/// <summary>Converts one input of a request into inputs of the ONNX graph.</summary>
/// <param name="Name">The input's name in requests.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(ImageInput), "image")]
[JsonDerivedType(typeof(TextInput), "text")]
public abstract record InputPreprocessing(string Name)
{
    /// <summary>Returns the names of the graph inputs that this input fills.</summary>
    public abstract IReadOnlyList<string> Tensors();

    /// <summary>Throws an <see cref="Contracts.InvalidInputException"/> if a setting is out of range.</summary>
    public abstract void Validate();
}
