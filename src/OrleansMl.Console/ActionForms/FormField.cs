namespace OrleansMl.Console.ActionForms;

/// <summary>A field of an action's form. A query parameter of the same name fills it in.</summary>
/// <param name="Name">The name of its value.</param>
/// <param name="Label">The text above it.</param>
/// <param name="Kind">Its control.</param>
public sealed record FormField(string Name, string Label, FormFieldKind Kind = FormFieldKind.Text)
{
    /// <summary>The value with which the form opens. If there are choices, the default is the first.</summary>
    public string? Default { get; init; }

    /// <summary>What applies if the field is left empty.</summary>
    public string? Placeholder { get; init; }

    /// <summary>The help below the field.</summary>
    public string? Hint { get; init; }

    /// <summary>The values to choose from, with their texts.</summary>
    public IReadOnlyList<(string Value, string Text)> Choices { get; init; } = [];

    /// <summary>Whether the action needs a value.</summary>
    public bool IsRequired { get; init; }

    /// <summary>Whether the field is folded away under "More options".</summary>
    public bool IsAdvanced { get; init; }

    /// <summary>Returns the hidden field for a value that the page shows.</summary>
    public static FormField Seen(string name, object value) =>
        new(name, name, FormFieldKind.Seen) { Default = $"{value}" };
}
