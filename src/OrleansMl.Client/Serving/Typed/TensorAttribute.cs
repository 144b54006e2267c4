namespace OrleansMl.Client.Serving.Typed;

/// <summary>Configures how a property or record parameter maps to a tensor, when its name is not enough.</summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter)]
public sealed class TensorAttribute : Attribute
{
    /// <summary>Uses the property's name; for setting only <see cref="Shape"/>.</summary>
    public TensorAttribute() { }

    /// <summary>Names the tensor.</summary>
    /// <param name="name">The input's or output's name in the model's signature.</param>
    public TensorAttribute(string name) => Name = name;

    /// <summary>The tensor's name; null: the property's.</summary>
    public string? Name { get; }

    /// <summary>
    /// The shape of one row. Set it if the property is a flat array and the model's input has more than one dynamic dimension. Default: the
    /// model's shape, with one dynamic dimension inferred.
    /// </summary>
    public long[]? Shape { get; init; }

    /// <summary>Whether the property is excluded from the mapping.</summary>
    public bool Ignore { get; init; }
}
