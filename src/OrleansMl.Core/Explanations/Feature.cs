namespace OrleansMl.Core.Explanations;

/// <summary>A part of a model's input that gets one attribution: a column of the user's table, or a patch of an image.</summary>
/// <param name="Name">The column's name, or <c>input[position]</c>.</param>
/// <param name="Input">The index of its input tensor.</param>
/// <param name="Element">Its position in a row of that tensor; null if it spans several elements.</param>
public sealed record Feature(string Name, int Input, int? Element)
{
    /// <summary>Whether its values are categories, which have no order.</summary>
    public bool IsCategorical { get; init; }

    /// <summary>Whether its values are microseconds since 1970.</summary>
    public bool IsTime { get; init; }
}
