namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>How far continuous training is with a row. The numbers are stored.</summary>
internal enum RowStage
{
    /// <summary>It awaits its outcome, or a cycle.</summary>
    Pending = 0,

    /// <summary>A cycle is copying it into a dataset.</summary>
    Claimed = 1,

    /// <summary>A dataset has it. Without an outcome, another prediction of its key stands for it.</summary>
    Collected = 2,

    /// <summary>It never becomes a training row.</summary>
    Untracked = 3,
}
