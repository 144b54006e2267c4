namespace OrleansMl.Core.Tensors;

/// <summary>Names instances in errors as the caller sent them, which may differ from the body that is parsed.</summary>
/// <param name="Field">The field of the caller's request that holds the instances.</param>
public sealed record InstanceNames(string Field)
{
    /// <summary>The names in a <c>/predict</c> request.</summary>
    public static InstanceNames Default { get; } = new("instances");

    /// <summary>The names in a form, whose fields are the inputs of one instance.</summary>
    public static InstanceNames Form { get; } = new("form") { IsSingle = true };

    /// <summary>Whether the field holds one instance instead of an array.</summary>
    public bool IsSingle { get; init; }

    /// <summary>Each instance's position in the caller's array, if only some of them are parsed.</summary>
    public IReadOnlyList<int>? Positions { get; init; }

    /// <summary>Returns an instance's name, such as <c>instances[3]</c>.</summary>
    public string Of(int index) => IsSingle ? Field : $"{Field}[{Positions?[index] ?? index}]";

    /// <summary>Returns the name of an instance's input, such as <c>instances[3].age</c>.</summary>
    public string Of(int index, string input) => this == Form ? input : $"{Of(index)}.{input}";
}
