using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training;
using OrleansMl.TestSupport.Artifacts;

namespace OrleansMl.Silo.Tests.Training;

/// <summary>A supervisor of one slot whose workers are this test program with a <see cref="ScriptedEngine"/>.</summary>
internal sealed class SupervisorFixture : IDisposable, IWorkerLauncher, ITrainedModelCheck
{
    public const string Slot = "silo-1/cpu:0";
    private readonly string _directory = Directory.CreateTempSubdirectory("oml-test-").FullName;
    private readonly WorkerLauncher _launcher;

    public SupervisorFixture(
        Action<WorkerOptions>? configure = null,
        long memoryLimit = long.MaxValue,
        WarmWorkers? warm = null
    )
    {
        Options = new WorkerOptions
        {
            Path = typeof(SupervisorFixture).Assembly.Location,
            HeartbeatSeconds = 0.1,
            PingSeconds = 0.1,
            ProgressSeconds = 0.05,
        };
        configure?.Invoke(Options);
        Artifacts = new FolderArtifacts();
        _launcher = new WorkerLauncher(
            Microsoft.Extensions.Options.Options.Create(Options),
            NullLogger<WorkerLauncher>.Instance
        );
        Directories = new WorkerDirectories(Path.Combine(_directory, "data"));
        Disks = new SiloDisks(
            [new DiskPlace("temporary", Directory.CreateDirectory(Temporary).FullName)],
            minFreeBytes: 1,
            TimeProvider.System,
            NullLogger<SiloDisks>.Instance
        );
        Services = new SupervisorServices(
            Options,
            Directories,
            memoryLimit,
            this,
            Run,
            this,
            Artifacts,
            Artifacts,
            Disks,
            TimeProvider.System,
            NullLogger.Instance
        )
        {
            Warm = warm,
        };
        Supervisor = new WorkerSupervisor(Services, "silo-1", ["cpu:0"]);
    }

    public WorkerOptions Options { get; }

    public FakeRun Run { get; } = new();

    public FolderArtifacts Artifacts { get; }

    public WorkerDirectories Directories { get; }

    public SiloDisks Disks { get; }

    /// <summary>A folder without which the silo takes no attempts.</summary>
    public string Temporary => Path.Combine(_directory, "temporary");

    public SupervisorServices Services { get; }

    public WorkerSupervisor Supervisor { get; }

    public List<int> ProcessIds { get; } = [];

    /// <summary>The exception thrown by the model check; null if it passes.</summary>
    public Exception? ModelRefusal { get; set; }

    public Task VerifyAsync(TrainingOutcome outcome, CancellationToken cancellationToken) =>
        ModelRefusal is { } rejection ? Task.FromException(rejection) : Task.CompletedTask;

    public bool IsInstalled => true;

    public WorkerProcess Start(string socketPath, int threads)
    {
        var process = _launcher.Start(socketPath, threads);
        ProcessIds.Add(process.Id);
        return process;
    }

    public void StartAttempt(
        string script,
        int attempt = 1,
        string run = "run-1",
        long? from = null
    ) => Supervisor.Start(Slot, Assign(script, attempt, run, from));

    public AttemptAssignment Assign(
        string script,
        int attempt,
        string run = "run-1",
        long? from = null
    )
    {
        var shard = Artifacts.Add("rows"u8);
        return new AttemptAssignment
        {
            Run = new TrainingRunId(run),
            Attempt = attempt,
            Spec = new TrainingRunSpec
            {
                Config = script,
                Name = run,
                Model = "model",
                Dataset = new DatasetVersionId("data", 1),
                Accelerator = "cpu",
                DefaultsRevision = DefaultsRevisions.Current,
            },
            Dataset = Manifest(shard),
            ResumeFrom = from is { } step
                ? new CheckpointReference
                {
                    Artifact = Artifacts.Add(Encoding.UTF8.GetBytes($"{step}")),
                    Step = step,
                    Bytes = 1,
                }
                : null,
        };
    }

    public static DatasetManifest Manifest(ArtifactId shard) =>
        new()
        {
            Id = new DatasetVersionId("data", 1),
            Schema = [],
            Shards =
            [
                new DatasetShard
                {
                    Artifact = shard,
                    Rows = 1,
                    Bytes = 4,
                    SinceVersion = 1,
                },
            ],
            Splits = new SplitPolicy(),
            Statistics = [],
            Rows = 1,
            Bytes = 4,
        };

    /// <summary>Waits until the slot has reported and cleaned up everything.</summary>
    public async Task IdleAsync()
    {
        var idle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void Look(object? sender, EventArgs e)
        {
            if (Supervisor.Slots.All(slot => slot.Run is null))
                idle.TrySetResult();
        }
        Supervisor.Changed += Look;
        Look(null, EventArgs.Empty);
        await idle.Task.WaitAsync(TestContext.Current.CancellationToken);
    }

    public static bool IsAlive(int processId)
    {
        try
        {
            using var process = Process.GetProcessById(processId);
            return !process.HasExited;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        Disks.Dispose();
        Artifacts.Dispose();
        Directories.Dispose();
        Directory.Delete(_directory, recursive: true);
    }
}
