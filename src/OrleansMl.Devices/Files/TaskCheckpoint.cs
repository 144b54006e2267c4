using System.Runtime.InteropServices;
using System.Text.Json;

namespace OrleansMl.Devices.Files;

/// <summary>Saves a task's progress from the thread that trains.</summary>
internal sealed class TaskCheckpoint(string path, TaskProgress progress, TimeProvider time)
{
    // The system may end an app without notice.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private long _savedAt = time.GetTimestamp();
    private float[]? _weights;

    public TaskProgress Progress => progress;

    /// <summary>Loads the task's checkpoint, or starts a new one if the folder holds that of another task.</summary>
    public static async Task<TaskCheckpoint> OpenAsync(
        DeviceFolder folder,
        string task,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var saved = await folder.ReadAsync(
            DeviceFolder.CheckpointEntry,
            ProgressJson.Default.TaskProgress,
            cancellationToken
        );
        return new TaskCheckpoint(
            folder.PathOf(DeviceFolder.CheckpointEntry),
            saved?.Task == task ? saved : new TaskProgress { Task = task },
            time
        );
    }

    /// <summary>Restores the weights, and saves this array from now on. Returns the number of steps that are done.</summary>
    public int Resume(float[] weights)
    {
        if (_weights is not null)
            _weights.CopyTo(weights, 0);
        else
            progress.Weights.AsSpan().CopyTo(MemoryMarshal.AsBytes(weights.AsSpan()));

        _weights = weights;
        return progress.Steps;
    }

    public void CountStep()
    {
        progress.Steps++;
        SaveIfDue();
    }

    public void SaveIfDue()
    {
        if (time.GetElapsedTime(_savedAt) >= Interval)
            Save();
    }

    public void Save()
    {
        if (_weights is not null)
            progress.Weights = MemoryMarshal.AsBytes(_weights.AsSpan()).ToArray();

        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

        var partial = $"{path}.partial";
        using (var file = new FileStream(partial, options))
        {
            JsonSerializer.Serialize(file, progress, ProgressJson.Default.TaskProgress);
            file.Flush(flushToDisk: true);
        }
        File.Move(partial, path, overwrite: true);
        _savedAt = time.GetTimestamp();
    }
}
