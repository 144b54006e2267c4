using System.Text.Json.Serialization;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Converts a raw feature to its encoder's input. It is part of the exported graph, so served models accept raw features.</summary>
[JsonDerivedType(typeof(BinaryTransform), "binary")]
[JsonDerivedType(typeof(CategoryTransform), "category")]
[JsonDerivedType(typeof(DateTransform), "date")]
[JsonDerivedType(typeof(ImageTransform), "image")]
[JsonDerivedType(typeof(NumberTransform), "number")]
[JsonDerivedType(typeof(TagsTransform), "tags")]
[JsonDerivedType(typeof(TensorTransform), "tensor")]
[JsonDerivedType(typeof(TextTransform), "text")]
[JsonDerivedType(typeof(TokenTransform), "tokens")]
[JsonDerivedType(typeof(VectorTransform), "vector")]
public abstract record InputTransform
{
    private protected InputTransform() { }
}
