namespace OrleansMl.Console.ActionForms;

/// <summary>An action of the console: a form, and the API request and command that its values amount to.</summary>
/// <param name="Title">The page's heading.</param>
/// <param name="Submit">The text of the button that carries out the action.</param>
/// <param name="Parent">The page that it belongs to. The address starts with the name of its navigation entry.</param>
public sealed record ActionForm(string Title, string Submit, (string Text, string Href) Parent)
{
    /// <summary>What the action does, in a sentence or two.</summary>
    public required string Description { get; init; }

    /// <summary>The fields, in order.</summary>
    public IReadOnlyList<FormField> Fields { get; init; } = [];

    /// <summary>Validates the values and prepares the action. It runs after every edit, and must change nothing.</summary>
    public required Func<ActionInput, Task<ActionPlan>> Plan { get; init; }

    /// <summary>The text of the button that shows what a destructive action will do; null if the action needs no confirmation.</summary>
    public string? ReviewButton { get; init; }

    /// <summary>Whether the default values are placeholders, which are not validated until they are edited.</summary>
    public bool IsTemplate { get; init; }

    /// <summary>The asset that turns the chosen files into a request's body; null if the form has no files.</summary>
    public string? UploadScript { get; init; }
}
