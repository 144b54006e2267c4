namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>The arguments of a call, filter or test.</summary>
internal sealed record TemplateArguments(
    List<object?> Positional,
    OrderedDictionary<string, object?> Named
)
{
    public static TemplateArguments Of(IEnumerable<object?> positional) => new([.. positional], []);

    /// <summary>Returns an argument by its position or name, or a default.</summary>
    public object? Get(int position, string name = "", object? otherwise = null) =>
        position < Positional.Count
            ? Positional[position]
            : Named.GetValueOrDefault(name, otherwise);
}
