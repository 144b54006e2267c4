using OrleansMl.Client.Datasets;
using OrleansMl.Core.Documents;
using Spectre.Console;

namespace OrleansMl.Cli.Datasets;

/// <summary>Shows import progress as bars on a terminal, and elsewhere as occasional lines on standard error.</summary>
internal static class ImportDisplay
{
    public static Task<T> RunAsync<T>(
        CliSession session,
        Func<IProgress<DatasetImportProgress>?, Task<T>> import
    )
    {
        if (!session.Live)
            return import(Lines.For(session));
        return session
            .Console.Progress()
            .AutoClear(true)
            .Columns(
                new TaskDescriptionColumn(),
                new ProgressBarColumn(),
                new PercentageColumn(),
                new DownloadedColumn()
            )
            .StartAsync(context =>
            {
                var upload = context.AddTask("upload");
                var read = context.AddTask("read", autoStart: false);
                return import(new Display(upload, read));
            });
    }

    /// <summary>For imports without an upload, whose size is not known in advance.</summary>
    public static Task<T> CountRowsAsync<T>(
        CliSession session,
        Func<IProgress<DatasetImportProgress>?, Task<T>> import
    ) =>
        session.Live
            ? session
                .Console.Status()
                .StartAsync("reading", status =>
                    import(
                        new Progress<DatasetImportProgress>(read =>
                            status.Status = $"read {TextFormat.Count(read.Rows)} rows"
                        )
                    )
                )
            : import(Lines.For(session));

    private sealed class Lines(CliSession session) : IProgress<DatasetImportProgress>
    {
        private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

        private long _writtenAt = session.Environment.TimeProvider.GetTimestamp();

        public static Lines? For(CliSession session) => session.Json ? null : new(session);

        public void Report(DatasetImportProgress value)
        {
            var time = session.Environment.TimeProvider;
            if (time.GetElapsedTime(_writtenAt) < Pause)
                return;

            _writtenAt = time.GetTimestamp();
            var bytes =
                ByteSize.Format(value.Bytes)
                + (value.TotalBytes > 0 ? $" of {ByteSize.Format(value.TotalBytes)}" : "");
            session.Note(
                value.Stage == DatasetImportStage.Uploading
                    ? $"uploaded {bytes}"
                    : $"read {TextFormat.Count(value.Rows)} rows ({bytes})"
            );
        }
    }

    // Reports arrive sequentially from the uploading thread; Spectre's tasks are thread-safe.
    private sealed class Display(ProgressTask upload, ProgressTask read)
        : IProgress<DatasetImportProgress>
    {
        public void Report(DatasetImportProgress value)
        {
            var task = value.Stage == DatasetImportStage.Uploading ? upload : read;
            if (!task.IsStarted)
                task.StartTask();
            task.MaxValue = Math.Max(1, value.TotalBytes);
            task.Value = value.Bytes;
            if (value.Stage == DatasetImportStage.Importing)
            {
                upload.Value = upload.MaxValue;
                task.Description = $"read {TextFormat.Count(value.Rows)} rows";
            }
        }
    }
}
