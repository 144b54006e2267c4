namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>What a run that refits uses a row for.</summary>
[Flags]
internal enum RowRoles : byte
{
    None = 0,

    /// <summary>The start version has not seen the row, and the served fit learns it.</summary>
    New = 1,

    /// <summary>The row is held out for early stopping or a decision threshold.</summary>
    Validation = 2,

    /// <summary>The row is held out to score the judged fit.</summary>
    Test = 4,

    /// <summary>The row belongs to the sample that represents all old rows.</summary>
    Sample = 8,

    /// <summary>The row is one of the newest old rows.</summary>
    Recent = 16,

    /// <summary>The row is an old test row that no version has learned, and measures forgetting.</summary>
    EarlierTest = 32,

    /// <summary>The row is open: it is newer than the dataset's, its label is provisional, and only a correction learns it.</summary>
    Open = 64,

    /// <summary>The row is new or open, and from a time that the start version's correction has learned, so it cannot vote on that.</summary>
    Previewed = 128,
}
