namespace OrleansMl.Devices.Files;

/// <summary>The work that a device has done for a task, which a later wake-up continues.</summary>
internal sealed class TaskProgress
{
    /// <summary>Identifies the job, the round and its weights.</summary>
    public string? Task { get; set; }

    public CheckedRows? Rows { get; set; }

    /// <summary>The loss and the accuracy of each evaluated model before training.</summary>
    public Dictionary<int, double[]> Scores { get; set; } = [];

    public int Steps { get; set; }

    /// <summary>The 32-bit floats after <see cref="Steps"/> steps.</summary>
    public byte[]? Weights { get; set; }
}
