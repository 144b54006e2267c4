using System.Text.Json.Serialization;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>How a raw feature becomes what its encoder takes; part of the exported graph, so that a served model gets raw features.</summary>
[JsonDerivedType(typeof(BinaryTransform), "binary")]
[JsonDerivedType(typeof(CategoryTransform), "category")]
[JsonDerivedType(typeof(DateTransform), "date")]
[JsonDerivedType(typeof(ImageTransform), "image")]
[JsonDerivedType(typeof(NumberTransform), "number")]
[JsonDerivedType(typeof(TagsTransform), "tags")]
[JsonDerivedType(typeof(TextTransform), "text")]
[JsonDerivedType(typeof(TokenTransform), "tokens")]
[JsonDerivedType(typeof(VectorTransform), "vector")]
public abstract record InputTransform
{
    private protected InputTransform() { }
}
