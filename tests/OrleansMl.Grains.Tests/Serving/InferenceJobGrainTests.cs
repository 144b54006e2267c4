using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Work;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Datasets;

namespace OrleansMl.Grains.Tests.Serving;

public sealed class InferenceJobGrainTests
{
    [Fact]
    public async Task A_submitted_request_matches_online_inference_bit_for_bit_and_its_result_is_kept()
    {
        using var files = new FolderArtifacts();
        await using var cluster = await StartAsync(files, slots: 1);
        var request = TestModels.Request(1, 2, 3, 4, 5, 6);
        var spec = await SpecAsync(cluster, files, request) with { ChunkRows = 2 };

        await Job(cluster).SubmitAsync(spec, GrainCluster.Cancel);
        var done = await WaitAsync(cluster, InferenceJobPhase.Succeeded);

        Assert.Equal((1, 3L, 2), (done.Attempt, done.RowsDone, done.Chunks.Count));
        var result = TensorFile.Read(files.Bytes(done.Result!.Value));
        Assert.Equal(request.Inputs[0].Data.ToArray(), Assert.Single(result).Data.ToArray());
        Assert.Equal([3, 2], result[0].Shape);
        ArtifactId[] kept = [done.Result.Value, .. done.Chunks.Select(c => c.Artifact!.Value)];
        Assert.Empty(await cluster.References.FindUnreferencedAsync(kept, GrainCluster.Cancel));

        // Not before its time.
        await RemindAsync(cluster);
        Assert.Equal(InferenceJobPhase.Succeeded, (await GetAsync(cluster)).Phase);
    }

    [Fact]
    public async Task A_job_that_can_not_be_done_fails_with_the_reason()
    {
        using var files = new FolderArtifacts();
        await using var cluster = await StartAsync(files, slots: 1);
        var spec = await SpecAsync(cluster, files, TestModels.Request(1, float.NaN));

        await Job(cluster).SubmitAsync(spec, GrainCluster.Cancel);
        var failed = await WaitAsync(cluster, InferenceJobPhase.Failed);

        Assert.Contains("got NaN at element 1", failed.Error);
        Assert.Equal(1, failed.Attempt);
    }

    [Fact]
    public async Task A_running_job_stops_when_it_is_cancelled()
    {
        using var files = new FolderArtifacts();
        await using var cluster = await StartAsync(files, slots: 1);
        cluster.Engine.InlineVolume = null;
        cluster.Engine.RunGate.Reset();
        var spec = await SpecAsync(cluster, files, TestModels.Request(1, 2, 3, 4)) with
        {
            ChunkRows = 1,
        };
        await Job(cluster).SubmitAsync(spec, GrainCluster.Cancel);
        await WaitAsync(cluster, InferenceJobPhase.Running);

        Assert.True((await Job(cluster).CancelAsync(GrainCluster.Cancel)).CancelRequested);
        cluster.Engine.RunGate.Set();
        var cancelled = await WaitAsync(cluster, InferenceJobPhase.Cancelled);

        Assert.InRange(cancelled.RowsDone, 0, 1);
    }

    [Fact]
    public async Task An_older_attempt_is_rejected_and_the_next_continues_after_what_is_recorded()
    {
        using var files = new FolderArtifacts();
        await using var cluster = await StartAsync(files);
        var spec = await SpecAsync(cluster, files, TestModels.Request(1, 2, 3, 4)) with
        {
            ChunkRows = 1,
        };
        await Job(cluster).SubmitAsync(spec, GrainCluster.Cancel);
        await BeginAsync(cluster, "first");
        await ReportAsync(cluster, 1, Chunk(0));

        await cluster.DeactivateAsync(Job(cluster));
        var second = await BeginAsync(cluster, "second");

        var found = JsonSerializer.Deserialize<InferenceJobSnapshot>(
            second!.Document,
            ContractsJson.Options
        )!;
        Assert.Equal((2, 2, 1), (second.Attempt, found.Attempt, found.Chunks.Count));
        Assert.Equal(AttemptDirective.Stale, await ReportAsync(cluster, 1, Chunk(1)));
        Assert.Equal(AttemptDirective.Continue, await ReportAsync(cluster, 2, Chunk(1)));
        // A repeat whose answer was lost is harmless; another file in its place is not.
        Assert.Equal(AttemptDirective.Continue, await ReportAsync(cluster, 2, Chunk(1)));
        Assert.Equal(
            AttemptDirective.Stale,
            await ReportAsync(cluster, 2, Chunk(1) with { Bytes = 9 })
        );
        var result = Json(new ScoringStep { Result = Chunk(1).Artifact });
        foreach (
            var (attempt, directive) in new[]
            {
                (1, AttemptDirective.Stale),
                (2, AttemptDirective.Continue),
                (2, AttemptDirective.Continue),
            }
        )
            Assert.Equal(
                directive,
                await Item(cluster).CompleteAsync(attempt, result, GrainCluster.Cancel)
            );
        Assert.Equal(InferenceJobPhase.Succeeded, (await GetAsync(cluster)).Phase);
    }

    [Fact]
    public async Task A_chunk_whose_write_fails_is_recorded_once_by_its_repeat()
    {
        foreach (var afterTheWrite in new[] { false, true })
        {
            using var files = new FolderArtifacts();
            await using var cluster = await StartAsync(files);
            var spec = await SpecAsync(cluster, files, TestModels.Request(1, 2));
            await Job(cluster).SubmitAsync(spec, GrainCluster.Cancel);
            await BeginAsync(cluster, "lease");
            cluster.Faults.Arm(1, afterTheWrite, only: "state inference-job");

            await Assert.ThrowsAsync<UnavailableException>(() => ReportAsync(cluster, 1, Chunk(0)));
            await cluster.DeactivateAsync(Job(cluster));
            Assert.Equal(AttemptDirective.Continue, await ReportAsync(cluster, 1, Chunk(0)));

            Assert.Single((await GetAsync(cluster)).Chunks);
        }
    }

    [Fact]
    public async Task An_identical_request_is_the_same_job_and_a_different_one_with_its_id_is_rejected()
    {
        using var files = new FolderArtifacts();
        await using var cluster = await StartAsync(files);
        var spec = await SpecAsync(cluster, files, TestModels.Request(1, 2));
        var first = await Job(cluster).SubmitAsync(spec, GrainCluster.Cancel);
        var again = await Job(cluster)
            .SubmitAsync(spec with { SubmittedBy = "someone else" }, GrainCluster.Cancel);

        Assert.Equal(first.SubmittedAt, again.SubmittedAt);
        await Assert.ThrowsAsync<ConflictException>(() =>
            Job(cluster).SubmitAsync(spec with { ChunkRows = 7 }, GrainCluster.Cancel)
        );
        foreach (
            var wrong in new[]
            {
                spec with
                {
                    Request = null,
                },
                spec with
                {
                    Output = "d",
                },
                spec with
                {
                    ChunkRows = 0,
                },
                spec with
                {
                    Rows = 0,
                },
                spec with
                {
                    KeepFor = TimeSpan.FromSeconds(1),
                },
                spec with
                {
                    Request = null,
                    Dataset = new DatasetVersionId("d", 1),
                    Split = "some",
                },
            }
        )
            await Assert.ThrowsAsync<InvalidInputException>(() =>
                cluster
                    .Grains.GetGrain<IInferenceJobGrain>("other")
                    .SubmitAsync(wrong, GrainCluster.Cancel)
            );
        Assert.Null(
            await cluster.Grains.GetGrain<IInferenceJobGrain>("other").GetAsync(GrainCluster.Cancel)
        );
        Assert.Equal(
            InferenceJobPhase.Cancelled,
            (await Job(cluster).CancelAsync(GrainCluster.Cancel)).Phase
        );
    }

    [Fact]
    public async Task A_job_that_was_stored_as_running_without_a_lease_continues_from_its_last_chunk()
    {
        using var files = new FolderArtifacts();
        await using var cluster = await StartAsync(files, slots: 1);
        var spec = await SpecAsync(cluster, files, TestModels.Request(1, 2)) with { ChunkRows = 1 };
        using var first = new MemoryStream(TensorFile.Write(TestModels.Request(1).Inputs));
        var chunk = Chunk(0) with
        {
            Artifact = (await files.PutAsync(first, GrainCluster.Cancel)).Id,
        };
        await Job(cluster).SubmitAsync(spec, GrainCluster.Cancel);
        await cluster.DeactivateAsync(Job(cluster));
        cluster.Storage.Rewrite($"{Job(cluster).GetGrainId()}", _ => JsonSerializer.Serialize(
                new
                {
                    spec,
                    phase = "running",
                    attempt = 3,
                    silo = "old",
                    chunks = new[] { chunk },
                    submittedAt = cluster.Time.GetUtcNow(),
                },
                ContractsJson.Options
            ));

        var done = await WaitAsync(cluster, InferenceJobPhase.Succeeded);

        Assert.Equal((4, chunk), (done.Attempt, done.Chunks[0]));
    }

    private static JobChunk Chunk(int index) =>
        new()
        {
            Index = index,
            Artifact = TestModels.Artifact($"chunk {index}"),
            Rows = 1,
            Bytes = 1,
        };

    private static Task<GrainCluster> StartAsync(FolderArtifacts files, int slots = 0) =>
        GrainCluster.StartAsync(services =>
        {
            services.AddSingleton<IArtifactStore>(files);
            services.AddSingleton<IDatasetShards, NoShards>();
            services.Configure<ScoringOptions>(options => options.Slots = slots);
            services.AddSingleton<ILocalArtifacts>(provider => new JobFiles(
                files,
                (ILocalArtifacts)provider.GetRequiredService<IInferenceEngine>()
            ));
        });

    private static IWorkItem Item(GrainCluster cluster) =>
        cluster.Grains.GetGrain<IWorkItem>(Job(cluster).GetGrainId());

    private static Task<WorkStart?> BeginAsync(GrainCluster cluster, string lease) =>
        Item(cluster).BeginAsync(["silo-0/scoring:0"], lease, GrainCluster.Cancel);

    private static Task<AttemptDirective> ReportAsync(
        GrainCluster cluster,
        int attempt,
        JobChunk chunk
    ) =>
        Item(cluster)
            .ReportAsync(
                new WorkReport
                {
                    Attempt = attempt,
                    Checkpoint = Json(new ScoringStep { Chunk = chunk }),
                },
                GrainCluster.Cancel
            );

    private static string Json(ScoringStep step) =>
        JsonSerializer.Serialize(step, ContractsJson.Options);

    private static IInferenceJobGrain Job(GrainCluster cluster) =>
        cluster.Grains.GetGrain<IInferenceJobGrain>("j");

    private static async Task<InferenceJobSnapshot> GetAsync(GrainCluster cluster) =>
        (await Job(cluster).GetAsync(GrainCluster.Cancel))!;

    private static Task RemindAsync(GrainCluster cluster) =>
        Job(cluster)
            .AsReference<IRemindable>()
            .ReceiveReminder("expiry", default, GrainCluster.Cancel);

    private static async Task<InferenceJobSpec> SpecAsync(
        GrainCluster cluster,
        FolderArtifacts files,
        InferenceRequest request
    )
    {
        await cluster
            .Model("churn")
            .RegisterVersionAsync(TestModels.Registration("c1"), GrainCluster.Cancel);
        return new InferenceJobSpec
        {
            Model = new ModelVersionId("churn", 1),
            Request = files.Add(TensorFile.Write(request.Inputs)),
            Rows = request.Inputs[0].Shape[0],
        };
    }

    private static Task<InferenceJobSnapshot> WaitAsync(
        GrainCluster cluster,
        InferenceJobPhase phase
    ) => cluster.DriveAsync(SeenAsync(cluster, phase));

    private static async Task<InferenceJobSnapshot> SeenAsync(
        GrainCluster cluster,
        InferenceJobPhase phase
    )
    {
        var seen = await GetAsync(cluster);
        while (seen.Phase != phase)
        {
            if (seen.EndedAt is not null)
                Assert.Fail($"the job is {seen.Phase}: {seen.Error}");
            seen = (await Job(cluster).WaitAsync(seen.Revision, GrainCluster.Cancel))!;
        }
        return seen;
    }

    /// <summary>The job's own files, and the engine's for all others.</summary>
    private sealed class JobFiles(FolderArtifacts files, ILocalArtifacts others) : ILocalArtifacts
    {
        public Task<IArtifactLease> AcquireAsync(
            ArtifactId id,
            CancellationToken cancellationToken
        ) => (files.Has(id) ? files : others).AcquireAsync(id, cancellationToken);
    }
}
