using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Tensors;
using OrleansMl.Data.Datasets;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Data.Tests.Datasets.Scoring;

/// <summary>Batch scoring over real Parquet files.</summary>
public sealed class DatasetScoringTests : IDisposable
{
    private static readonly ModelSignature Signature = new()
    {
        Inputs =
        [
            Tensor("x", "FP32", -1, 1) with
            {
                AllowsMissing = true,
            },
            Tensor("n", "INT64", -1),
            Tensor("t", "BYTES", -1, 1),
        ],
        Outputs =
        [
            Tensor("score", "FP32", -1),
            Tensor("both", "FP32", -1, 2),
            Tensor("label", "BYTES", -1),
            Tensor("big", "BOOL", -1, 1),
            Tensor("index", "INT32", -1),
        ],
    };

    private readonly Import _import = new();
    private readonly RowModel _model = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData(null)]
    [InlineData("train")]
    [InlineData("test")]
    public async Task Every_row_of_the_split_gets_its_own_prediction_once_and_in_order(
        string? split
    )
    {
        var manifest = await ImportAsync();
        var report = new Report();

        var result = await RunAsync(Job(manifest, split, 64), manifest, report);

        var commit = Assert.Single(report.Commits);
        Assert.Equal(new DatasetVersionId("scored", 1), result.Dataset);
        var source = _import.Rows(Result(manifest.Schema, manifest.Shards));
        var wanted = source
            .Where(row => split is null || (byte)row[^1]! == (split == "train" ? 0 : 2))
            .ToList();
        var scored = _import.Rows(Result(commit.Schema, commit.NewShards));
        Assert.Equal(wanted.Count, scored.Count);
        Assert.InRange(wanted.Count, 20, 1_000);
        foreach (var (row, answer) in wanted.Zip(scored))
        {
            // The same row on demand, alone.
            var x = row[1] is { } number ? (float)(double)number : float.NaN;
            var alone = RowModel.Answer(x, (long)row[2]!, (string)row[3]!);
            Assert.Equal(row[0], answer[0]);
            Assert.Equal(float.IsNaN(alone.Score) ? null : (double)alone.Score, answer[1]);
            Assert.Equal(new[] { alone.Score, -alone.Score }, (float[])answer[2]!);
            Assert.Equal(alone.Label, answer[3]);
            Assert.Equal(alone.Score > 50, answer[4]);
            Assert.Equal((long)(int)(long)row[2]!, answer[5]);
            Assert.Equal(row[^1], answer[^1]);
        }
        Assert.Equal(wanted.Count, commit.Statistics.Sum(s => s.Rows));
        Assert.Equal((split, "nightly"), (commit.Lineage!.Split, commit.Lineage.Job));
        Assert.All(_model.Batches, rows => Assert.InRange(rows, 1, 50));
    }

    [Fact]
    public async Task A_job_interrupted_at_any_chunk_writes_the_same_files_as_an_undisturbed_one()
    {
        var manifest = await ImportAsync();
        var undisturbed = new Report();
        await RunAsync(Job(manifest, "train", 200), manifest, undisturbed);
        Assert.InRange(undisturbed.Chunks.Count, 4, 20);

        for (var last = 0; last < undisturbed.Chunks.Count; last++)
        {
            var report = new Report { FailAt = last };
            await Assert.ThrowsAsync<IOException>(() =>
                RunAsync(Job(manifest, "train", 200), manifest, report)
            );
            Assert.Equal(last, report.Chunks.Count);
            report.FailAt = null;
            _model.Batches.Clear();

            await RunAsync(
                Job(manifest, "train", 200) with
                {
                    Chunks = [.. report.Chunks],
                    Attempt = 2,
                },
                manifest,
                report
            );

            Assert.Equal(undisturbed.Chunks, report.Chunks);
            Assert.Equal(
                undisturbed.Chunks.Skip(last).Sum(chunk => chunk.Rows),
                _model.Batches.Sum()
            );
            Assert.Equal(
                undisturbed.Commits[0].NewShards.Select(s => s.Artifact),
                report.Commits[0].NewShards.Select(s => s.Artifact)
            );
        }
    }

    [Fact]
    public async Task Columns_that_cannot_be_model_inputs_are_rejected_before_anything_runs()
    {
        var manifest = await ImportAsync();

        Rejected(Signature with { Inputs = [Tensor("y", "FP32", -1)] }, "has no matching column");
        Rejected(
            Signature with
            {
                Inputs = [Tensor("t", "FP32", -1, 2)],
            },
            "column 't' (Text) cannot be converted"
        );
        Rejected(Signature with { Inputs = [Tensor("x", "FP32", -1, 3)] }, "column 'x' (Number)");
        Rejected(
            Signature with
            {
                Outputs = [Tensor("o", "BYTES", -1, 3)],
            },
            "cannot be stored as a column"
        );
        Rejected(Signature, "no column 'z'", "z");
        Rejected(Signature with { Outputs = [Tensor("id", "INT64", -1)] }, "two columns", "id");
        void Rejected(ModelSignature signature, string expected, params string[] keep)
        {
            var error = Assert.Throws<InvalidInputException>(() =>
                ScoringPlan.Of(signature, manifest.Schema, keep, "")
            );
            Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_invalid_value_fails_only_its_own_row_and_is_reported()
    {
        var manifest = await ImportAsync();
        var report = new Report();
        _model.Rejected = 14;

        await RunAsync(
            Job(manifest, null, 64),
            manifest,
            report,
            Signature with
            {
                Inputs =
                [
                    Tensor("x", "FP32", -1),
                    Signature.Inputs[1],
                    Signature.Inputs[2] with
                    {
                        Values = [.. Enumerable.Range(0, 10).Select(i => $"text {i}")],
                    },
                ],
            }
        );

        // Rows 0, 37, 74, … have no x; the model itself rejects row 2.
        var notes = report.Chunks.Select(chunk => chunk.Notes).Aggregate(RowNotes.Join)!;
        Assert.Equal((29, 971), (notes.UnansweredRows, report.Chunks.Sum(chunk => chunk.Rows)));
        Assert.Equal(
            [(1, "'x' has no value"), (3, "14 is too much"), (38, "'x' has no value")],
            notes.Unanswered.Take(3).Select(row => ((int)row.Row, row.Reason))
        );
        Assert.Equal(JobNotes.MaxNamed, notes.Unanswered.Count);
        Assert.Equal(["text 10"], notes.Unseen.Select(unseen => unseen.Value));
        var scored = _import.Rows(Result(report.Commits[0].Schema, report.Commits[0].NewShards));
        Assert.Equal([1L, 3L, 4L], scored.Take(3).Select(row => row[0]));
        Assert.Equal(971, scored.Count);

        _model.Rejected = null;
        var none = await Assert.ThrowsAsync<InvalidInputException>(() =>
            RunAsync(
                Job(manifest, null, 64),
                manifest,
                new Report(),
                Signature with
                {
                    Inputs = [.. Signature.Inputs.SkipLast(1), Tensor("t", "BOOL", -1)],
                }
            )
        );
        Assert.Contains("'t' is 'text 0', expected true or false", none.Message);
    }

    [Fact]
    public async Task A_rejected_row_that_is_alone_in_its_batch_does_not_fail_the_job()
    {
        var manifest = await ImportAsync();
        var report = new Report();
        // Chunks of 51 rows are scored in batches of 50 and 1, and row 50 has this value.
        _model.Rejected = 350;

        await RunAsync(Job(manifest, null, 51), manifest, report);

        Assert.Equal((50L, 1L), (report.Chunks[0].Rows, report.Chunks[0].Unanswered));
        Assert.Equal(999, report.Chunks.Sum(chunk => chunk.Rows));
    }

    private async Task<DatasetManifest> ImportAsync()
    {
        _import.Options.MaxRowsPerShard = 300;
        _import.Options.MaxRowsPerBatch = 100;
        var csv = new StringBuilder("id,x,n,t\n");
        for (var i = 0; i < 1_000; i++)
            csv.Append($"{i},{(i % 37 == 0 ? "" : $"{i * 0.1 + 0.05}")},{i * 7},text {i % 11}\n");
        var result = await _import.RunAsync(_import.File("rows.csv", csv.ToString()));
        return Import.Commit(result);
    }

    private async Task<JobResult> RunAsync(
        InferenceJobSnapshot job,
        DatasetManifest manifest,
        Report report,
        ModelSignature? signature = null
    )
    {
        using var scorer = new ChunkScorer(
            new ScoringCalls(_model.Models, TimeProvider.System),
            new DatasetShards(
                _import.Artifacts,
                Microsoft.Extensions.Options.Options.Create(_import.Options)
            ),
            _import.Artifacts,
            job,
            new RowInputs(signature ?? Signature, RowSource.Of(manifest)),
            await DatasetImages.OpenAsync(_import.Artifacts, manifest, Cancel),
            50
        );
        return await new DatasetScoring(_import.CreateShardJobs()).RunAsync(
            job,
            manifest,
            null,
            scorer,
            report,
            Cancel
        );
    }

    private static InferenceJobSnapshot Job(DatasetManifest manifest, string? split, int chunk) =>
        new()
        {
            Id = "nightly",
            Phase = InferenceJobPhase.Running,
            Attempt = 1,
            Spec = new InferenceJobSpec
            {
                Model = new ModelVersionId("rows", 1),
                Dataset = manifest.Id,
                Split = split,
                Keep = ["id"],
                Output = "scored",
                ChunkRows = chunk,
                Rows = 1,
            },
        };

    private static Core.Datasets.DatasetImportResult Result(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetShard> shards
    ) => new(schema, shards, new SplitPolicy(), [], "");

    private static TensorSignature Tensor(string name, string datatype, params long[] shape) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = shape,
        };

    private sealed class Report : IScoringReport
    {
        public List<JobChunk> Chunks { get; } = [];

        public List<DatasetCommit> Commits { get; } = [];

        public Task DeliverAsync(
            DatasetManifest scores,
            RejectedRows? rejected,
            CancellationToken cancellationToken
        ) => throw new InvalidOperationException("These jobs have no destination.");

        public int? FailAt { get; set; }

        public Task ChunkAsync(JobChunk chunk, CancellationToken cancellationToken)
        {
            if (chunk.Index == FailAt)
                throw new IOException("the silo died");
            Assert.Equal(Chunks.Count, chunk.Index);
            Chunks.Add(chunk);
            return Task.CompletedTask;
        }

        public Task<DatasetVersionId> CommitAsync(
            string dataset,
            DatasetCommit commit,
            CancellationToken cancellationToken
        )
        {
            Assert.Equal("job/nightly", commit.CommandId);
            Commits.Add(commit);
            return Task.FromResult(new DatasetVersionId(dataset, 1));
        }
    }
}
