namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The kind of a change to a row's manual labels.</summary>
[GenerateSerializer]
[Alias("oml.LabelAction")]
public enum LabelAction
{
    /// <summary>Sets the caller's label for the row, replacing any label that the caller gave earlier.</summary>
    Label = 0,

    /// <summary>Records that the caller cannot label the row. A skipped row is not offered to the same caller again.</summary>
    Skip = 1,

    /// <summary>Removes the caller's label from the row, or undoes the caller's decision to skip the row.</summary>
    Remove = 2,

    /// <summary>Sets a reviewer's final label for the row, which overrides the labels of all annotators.</summary>
    Decide = 3,

    /// <summary>Removes the final label that a reviewer set for the row.</summary>
    Reopen = 4,
}
