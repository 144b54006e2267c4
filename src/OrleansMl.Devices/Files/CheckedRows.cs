namespace OrleansMl.Devices.Files;

/// <summary>The state of the check of a device's examples.</summary>
internal sealed class CheckedRows
{
    public int Count { get; set; }

    public int Checked { get; set; }

    public List<int> Skipped { get; set; } = [];

    /// <summary>The skipped examples for each key of the update's metadata.</summary>
    public Dictionary<string, int> Faults { get; set; } = [];

    /// <summary>The usable examples with a doubtful value, for each key of the update's metadata.</summary>
    public Dictionary<string, int> Flags { get; set; } = [];

    public string? FirstError { get; set; }

    /// <summary>The optional columns that no usable example has had so far.</summary>
    public List<string> Absent { get; set; } = [];
}
