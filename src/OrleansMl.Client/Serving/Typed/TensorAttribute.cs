namespace OrleansMl.Client.Serving.Typed;

/// <summary>
/// Configures how a property or record parameter maps to a tensor. Use the attribute to set a different tensor name or an explicit shape,
/// or to exclude the property.
/// </summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter)]
public sealed class TensorAttribute : Attribute
{
    /// <summary>
    /// Maps the property to the tensor of the same name. Use this constructor if you only need to set an option such as
    /// <see cref="Shape"/>.
    /// </summary>
    public TensorAttribute() { }

    /// <summary>Names the tensor.</summary>
    /// <param name="name">The input's or output's name in the model's signature.</param>
    public TensorAttribute(string name) => Name = name;

    /// <summary>The tensor's name, or null to use the property's name.</summary>
    public string? Name { get; }

    /// <summary>
    /// The shape of one row. Set the shape if the property is a flat array and the model's input has more than one dynamic dimension. By
    /// default, the shape comes from the model's signature. If only one dimension is dynamic, its size is inferred from the number of elements.
    /// </summary>
    public long[]? Shape { get; init; }

    /// <summary>Whether the property is excluded from the mapping.</summary>
    public bool Ignore { get; init; }
}
