namespace OrleansMl.Console.ActionForms;

/// <summary>The control of a form's field.</summary>
public enum FormFieldKind
{
    /// <summary>One line of text, or a list to choose from if the field has choices.</summary>
    Text,

    /// <summary>A number.</summary>
    Number,

    /// <summary>A checkbox, whose value is <c>true</c> or empty.</summary>
    Checkbox,

    /// <summary>A list with one item per line.</summary>
    Lines,

    /// <summary>The editor for a YAML document.</summary>
    Yaml,

    /// <summary>One file to upload. The field's value is its name.</summary>
    File,

    /// <summary>Files to upload. The field's value is their names, one per line.</summary>
    Files,

    /// <summary>A folder to upload. The field's value is its name.</summary>
    Folder,

    /// <summary>The state that the page shows, from <see cref="FormField.Default"/>. It is sent back, so that a change since then is a conflict.</summary>
    Seen,
}
