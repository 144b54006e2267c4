namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The kind of a change to a row's manual labels.</summary>
[GenerateSerializer]
[Alias("oml.LabelAction")]
public enum LabelAction
{
    /// <summary>Sets the caller's label, replacing an earlier one.</summary>
    Label = 0,

    /// <summary>Records that the caller cannot label the row, which is then not offered to the caller again.</summary>
    Skip = 1,

    /// <summary>Removes the caller's label or skip.</summary>
    Remove = 2,

    /// <summary>Sets the row's review decision, which overrides everyone's labels.</summary>
    Decide = 3,

    /// <summary>Removes the row's review decision.</summary>
    Reopen = 4,
}
