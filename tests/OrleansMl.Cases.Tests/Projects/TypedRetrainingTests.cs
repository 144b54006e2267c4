using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using static OrleansMl.Client.Typed.TrainingOutcome;

namespace OrleansMl.Cases.Tests.Projects;

/// <summary>An application trains at every start, over HTTP and grain calls, with a key that is limited to its model.</summary>
public sealed class TypedRetrainingTests(ProjectsSilo silo)
    : IClassFixture<ProjectsSilo>,
        IAsyncLifetime
{
    private static readonly Row Far = new(300, 1, false);
    private static readonly Row Middle = new(170, 1, false);

    private readonly string _model = $"shop.m{Guid.NewGuid():N}";
    private readonly List<OrleansMlClient> _clients = [];
    private IHost _host = null!;
    private OrleansMlClient _admin = null!;
    private OrleansMlContext _http = null!;
    private OrleansMlContext _grains = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var key = await silo.CreateKeyAsync($"{_model} --role shop:trainer --model {_model}");
        _host = await silo.ConnectAsync(key);
        _admin = Connect(silo.Root);
        _http = OrleansMlContext.OverHttp(Connect(key));
        _grains = OrleansMlContext.OverGrains(_host.Services.GetRequiredService<IGrainFactory>());
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(Cancel);
        _host.Dispose();
        _clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task The_same_rows_in_any_order_give_one_dataset_version_and_one_run_until_they_are_deleted()
    {
        var both = await Task.WhenAll(
            TrainAsync(_http, Rows()),
            TrainAsync(_grains, Rows().Reverse())
        );
        var restarted = await TrainAsync(_grains, Rows().OrderBy(row => row.Kg));

        Assert.All(both, each => Assert.Equal(restarted.Run.Id, each.Run.Id));
        AssertResult(restarted, Unchanged, trained: 1, served: 1);
        Assert.Equal(1, (await _admin.Datasets.GetAsync(_model, Cancel)).Latest!.Id.Version);

        await _admin.Deletion.DeleteAsync(
            new(DeletionKinds.Model, _model),
            new() { Force = true },
            Cancel
        );
        await _admin.Deletion.DeleteAsync(
            new(DeletionKinds.Dataset, _model),
            new() { Force = true },
            Cancel
        );
        AssertResult(await TrainAsync(_http, Rows()), Promoted, trained: 2, served: 2);
        AssertResult(await TrainAsync(_grains, Rows()), Unchanged, trained: 2, served: 2);
    }

    [Fact]
    public async Task A_worse_version_goes_live_only_on_request_and_a_restart_keeps_its_rollback()
    {
        var few = Rows().Where(row => row.Km % 35 == 0);
        var always = new TrainingOptions<Row> { AlwaysPromote = true };
        await TrainAsync(_http, Rows());

        var rejected = await TrainAsync(_grains, few);
        AssertResult(rejected, Rejected, trained: 2, served: 1);
        Assert.Contains(rejected.Reason, rejected.Notes);
        Assert.True((await rejected.PredictAsync(Far, Cancel)).Value);
        AssertResult(await TrainAsync(_http, few), Rejected, trained: 2, served: 1);

        var random = new Random(1);
        var shuffled = Rows().Select(row => row with { Late = random.Next(400) > 250 });
        AssertResult(await TrainAsync(_http, shuffled), Rejected, trained: 3, served: 1);
        AssertResult(
            await TrainAsync(_grains, Rows(), new() { Iterations = 8 }),
            Rejected,
            trained: 4,
            served: 1
        );

        AssertResult(await TrainAsync(_http, few, always), Promoted, trained: 2, served: 2);
        await RollBackAsync(1);
        AssertResult(await TrainAsync(_grains, few, always), Unchanged, trained: 2, served: 1);

        // Nor does an automatic promotion that was waiting undo the rollback.
        var task = await _admin.Work.SubmitAsync(
            "promote",
            $"{{ model: {_model}@4, if: any, forward_only: true }}",
            cancellationToken: Cancel
        );
        task = await _admin.Work.WatchAsync(task.Id, Cancel).LastAsync(Cancel);
        Assert.Contains("from version 2 to 1", task.Rejection);

        var suspended = await TrainAsync(_http, Rows(100));
        AssertResult(suspended, Pending, trained: 5, served: 1);
        Assert.Contains("--resume", suspended.Reason);
        AssertResult(await TrainAsync(_http, Rows(100), always), Promoted, trained: 5, served: 5);
    }

    [Fact]
    public async Task Each_training_returns_once_its_version_is_served()
    {
        var predictor = _grains.Predictor<Row, bool>(_model);
        foreach (var (index, limit) in new[] { 250, 100, 250 }.Index())
        {
            var both = await Task.WhenAll(
                TrainAsync(_http, Rows(limit)),
                TrainAsync(_grains, Rows(limit))
            );
            var prediction = await predictor.PredictAsync(Middle, Cancel);

            Assert.All(both, each => AssertResult(each, Promoted, index + 1, index + 1));
            Assert.DoesNotContain(both[0].Reason, both[0].Notes);
            Assert.Equal((index + 1, Middle.Km > limit), (prediction.Version, prediction.Value));
        }

        AssertResult(await TrainAsync(_http, Rows()), Unchanged, trained: 3, served: 3);
    }

    [Fact]
    public async Task After_a_rename_or_a_removal_each_class_has_its_version_until_that_is_rolled_back()
    {
        var old = await TrainAsync(_grains, Rows());
        await OrleansMlContext.OverHttp(_admin).TrackOutcomesAsync(_model, Cancel);
        await old.PredictAsync(Far, Cancel);

        var shorter = await _http.TrainAsync(
            Rows().Select(row => new Shorter(row.Km, row.Late)),
            row => row.Late,
            _model,
            cancellationToken: Cancel
        );
        AssertResult(shorter, Promoted, trained: 2, served: 2);
        var training = TrainRenamedAsync();
        var renamed = _grains.Predictor<Renamed, bool>(
            _model,
            options: new() { Timeout = TimeSpan.FromMinutes(5) }
        );
        Assert.Equal(3, (await renamed.PredictAsync(new(300, 1, false), Cancel)).Version);
        AssertResult(await training, Promoted, trained: 3, served: 3);

        var key = await silo.CreateKeyAsync($"{_model}-app --role shop:predictor");
        foreach (
            var predictor in new[]
            {
                old,
                OrleansMlContext.OverHttp(Connect(key)).Predictor<Row, bool>(_model),
            }
        )
        {
            var prediction = await predictor.PredictAsync(Far, Cancel);
            Assert.Equal((1, true), (prediction.Version, prediction.Value));
            Assert.True(await renamed.ReportOutcomeAsync(prediction.Id, true, Cancel));
        }
        AssertResult(await TrainAsync(_http, Rows()), Unchanged, trained: 1, served: 1);

        // A silo with the old class restarts, and finds new rows.
        AssertResult(await TrainAsync(_http, Rows(100)), Promoted, trained: 4, served: 4);
        Assert.Equal(4, (await old.PredictAsync(Far, Cancel)).Version);
        Assert.Equal(3, (await renamed.PredictAsync(new(300, 1, false), Cancel)).Version);
        Assert.Equal(3, (await _admin.Models.GetAsync(_model, Cancel)).Aliases["champion"]);
        AssertResult(await TrainAsync(_http, Rows(100)), Unchanged, trained: 4, served: 4);

        await _admin.Deletion.SetRetentionAsync(
            new(DeletionKinds.Model, _model),
            new() { KeepLast = 1 },
            Cancel
        );
        Assert.Equal([$"{_model}@1"], await ListExpiredAsync());

        await RollBackAsync(2);
        AssertResult(await TrainRenamedAsync(), Unchanged, trained: 3, served: null);
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            renamed.PredictAsync(new(300, 1, false), Cancel)
        );
        Assert.Equal(4, (await old.PredictAsync(Far, Cancel)).Version);
        Assert.Equal([$"{_model}@1"], await ListExpiredAsync());

        Task<TrainedModel<Renamed, bool>> TrainRenamedAsync() =>
            _grains.TrainAsync(
                Rows().Select(row => new Renamed(row.Km, row.Kg, row.Late)),
                row => row.Late,
                _model,
                cancellationToken: Cancel
            );

        async Task<IEnumerable<string>> ListExpiredAsync() =>
            (await _admin.Deletion.ApplyRetentionAsync(dryRun: true, Cancel))
                .Resources.Where(each => each.Kind == DeletionKinds.Model)
                .Select(each => each.Name);
    }

    [Fact]
    public async Task An_added_or_retyped_property_is_used_at_once()
    {
        var old = await TrainAsync(_http, Rows());
        await old.PredictAsync(Far, Cancel);

        var storms = Rows()
            .Select(row => new Stormy(
                row.Km,
                row.Kg,
                row.Km % 3 == 0,
                row.Late || row.Km % 3 == 0
            ));
        var stormy = await _grains.TrainAsync(
            storms,
            row => row.Late,
            _model,
            cancellationToken: Cancel
        );
        Assert.True((await stormy.PredictAsync(new(10, 1, true, false), Cancel)).Value);

        var words = Rows()
            .Select(row => new Retyped(row.Km > 240 ? "far" : "near", row.Kg, row.Late));
        var retyped = await _http.TrainAsync(
            words,
            row => row.Late,
            _model,
            cancellationToken: Cancel
        );
        Assert.True((await retyped.PredictAsync(new("far", 1, false), Cancel)).Value);
        Assert.Equal(1, (await old.PredictAsync(Far, Cancel)).Version);
    }

    [Fact]
    public async Task A_new_label_value_is_predicted_at_once()
    {
        var rows = Rows().Select(row => new Parcel(row.Km, row.Late ? "late" : "early"));
        var first = await _grains.TrainAsync(
            rows,
            row => row.Status,
            _model,
            cancellationToken: Cancel
        );
        await first.CheckAsync(Cancel);

        await _http.TrainAsync(
            rows.Select(row => row.Km > 340 ? row with { Status = "lost" } : row),
            row => row.Status,
            _model,
            cancellationToken: Cancel
        );

        Assert.Equal("lost", (await first.PredictAsync(new(390, ""), Cancel)).Value);
    }

    [Fact]
    public async Task A_cancelled_call_promotes_nothing_and_the_next_call_finishes_its_work()
    {
        var model = await TrainAsync(_http, Rows());
        var inverted = Rows().Select(row => row with { Late = !row.Late });
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Cancel);

        var call = _grains.TrainAsync(
            inverted,
            row => row.Late,
            _model,
            cancellationToken: cancel.Token
        );
        var run = await WaitForRunAsync();
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        Assert.Equal(2, (await _admin.Runs.WaitAsync(run, Cancel)).Version?.Version);
        AssertResult(await TrainAsync(_http, Rows()), Unchanged, trained: 1, served: 1);
        AssertResult(await TrainAsync(_http, inverted), Promoted, trained: 2, served: 2);
        Assert.False((await model.PredictAsync(Far, Cancel)).Value);

        call = TrainAsync(_http, Rows(100));
        await _admin.Runs.CancelAsync(await WaitForRunAsync(), Cancel);
        await Assert.ThrowsAsync<OrleansMlException>(() => call);
        AssertResult(await TrainAsync(_grains, Rows(100)), Promoted, trained: 3, served: 3);
    }

    [Fact]
    public async Task A_version_waits_for_a_canary_and_for_approval()
    {
        await TrainAsync(_http, Rows());
        await TrainAsync(_http, Rows(), new() { Yaml = "promotion: { when: [accuracy > 1] }" });
        await _admin.Models.SetServingAsync(
            _model,
            new() { Traffic = new() { Canary = new() { Version = "2" } } },
            cancellationToken: Cancel
        );
        Assert.Equal(Pending, (await TrainAsync(_grains, Rows(100))).Outcome);

        await _admin.Models.MoveCanaryAsync(
            _model,
            CanaryAction.RollBack,
            cancellationToken: Cancel
        );
        await _admin.Models.SetReviewAsync(_model, new() { IsRequired = true }, Cancel);
        AssertResult(
            await TrainAsync(_http, Rows(100), new() { AlwaysPromote = true }),
            Pending,
            trained: 3,
            served: 1
        );

        await _admin.Models.ApproveAsync(_model, "3", cancellationToken: Cancel);
        AssertResult(await TrainAsync(_grains, Rows(100)), Unchanged, trained: 3, served: 3);
    }

    [Fact]
    public async Task Online_learning_continues_from_a_retrained_version_and_outlasts_restarts()
    {
        var ml = OrleansMlContext.OverHttp(_admin);
        var topic = ml.Topic<Row>(_model);
        var linear = new TrainingOptions<Row> { Kind = ModelKind.Linear };
        foreach (var limit in new[] { 250, 100 })
        {
            var model = await TrainAsync(_grains, Rows(limit), linear);
            await Task.WhenAll(LearnAsync(20), LearnAsync(20));
            foreach (var row in Rows(limit).Where(row => row.Km % 10 == 0))
                await topic.PublishAsync(row, cancellationToken: Cancel);

            var trained = model.Run.Version!.Value.Version;
            while ((await model.PredictAsync(Middle, Cancel)).Version < trained + 2)
                await PauseAsync();
            Assert.Equal(Middle.Km > limit, (await model.PredictAsync(Middle, Cancel)).Value);
            AssertResult(
                await TrainAsync(_http, Rows(limit), linear),
                Unchanged,
                trained,
                trained + 2
            );
        }

        var run = await LearnAsync(30);
        Assert.Contains(run.Notes, note =>
            note.Contains("earlier options", StringComparison.Ordinal)
        );
        await _admin.Runs.CancelAsync(run.Id, Cancel);
        await _admin.Runs.WaitAsync(run.Id, Cancel);
        Assert.NotNull((await LearnAsync(20)).EndedAt);

        Task<TrainingRunSnapshot> LearnAsync(int every) =>
            ml.LearnOnlineAsync(
                topic,
                row => row.Late,
                _model,
                new() { VersionEvery = every },
                Cancel
            );
    }

    private static IEnumerable<Row> Rows(int limit = 250) =>
        Enumerable.Range(0, 400).Select(i => new Row(i, (i * 7 % 20) + .5, i > limit));

    private static Task PauseAsync() =>
        Task.Delay(TimeSpan.FromMilliseconds(30), TimeProvider.System, Cancel);

    private static void AssertResult<TRow>(
        TrainedModel<TRow, bool> model,
        TrainingOutcome outcome,
        int trained,
        int? served
    )
    {
        TestContext.Current.TestOutputHelper!.WriteLine(model.Reason);
        Assert.Equal(
            (outcome, trained, served),
            (model.Outcome, model.Run.Version!.Value.Version, model.ServedVersion)
        );
    }

    private OrleansMlClient Connect(ApiCaller caller)
    {
        _clients.Add(new(new() { Endpoints = [silo.Address], ApiKey = caller.Key }));
        return _clients[^1];
    }

    private Task<TrainedModel<Row, bool>> TrainAsync(
        OrleansMlContext ml,
        IEnumerable<Row> rows,
        TrainingOptions<Row>? options = null
    ) => ml.TrainAsync(rows, row => row.Late, _model, options, Cancel);

    private async Task RollBackAsync(int version) =>
        await _admin.Models.MoveAliasAsync(_model, "champion", version, cancellationToken: Cancel);

    private async Task<TrainingRunId> WaitForRunAsync()
    {
        while (true)
        {
            await foreach (
                var run in _admin.Runs.ListAsync(
                    [TrainingRunPhase.Queued, TrainingRunPhase.Running],
                    cancellationToken: Cancel
                )
            )
            {
                if (run.Model == _model)
                    return run.Id;
            }
            await PauseAsync();
        }
    }

    private sealed record Row(int Km, double Kg, bool Late);

    private sealed record Renamed(int Distance, double Kg, bool Late);

    private sealed record Shorter(int Km, bool Late);

    private sealed record Stormy(int Km, double Kg, bool Storm, bool Late);

    private sealed record Retyped(string Km, double Kg, bool Late);

    private sealed record Parcel(int Km, string Status);
}
