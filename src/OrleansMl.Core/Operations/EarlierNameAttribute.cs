namespace OrleansMl.Core.Operations;

/// <summary>Gives a silo option the key of an earlier release, which configurations may still use.</summary>
/// <param name="name">The earlier key, without its section.</param>
[AttributeUsage(AttributeTargets.Property)]
public sealed class EarlierNameAttribute(string name) : Attribute
{
    /// <summary>The earlier key, without its section.</summary>
    public string Name => name;
}
