using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Blocks;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public abstract class PredictionBlockContract(DatabaseProvider provider, PostgresServer postgres)
    : PredictionStoreTest(provider, postgres)
{
    [Fact]
    public async Task Every_field_of_a_predicted_value_is_stored_exactly()
    {
        const string Json = """
            {"label":"a","confidence":0.1,"probabilities":{"a":0.1,"b":0.5},"rest":0.4,"squares":0.26,"number":-1E+300,"flag":false,"lower":1,"upper":"NaN","step":-3,"scale":2,"unit":"ü","spans":"[]","items":["a","c"]}
            """;
        await AddAsync(Predicted(1, "a") with { Value = DatabaseText.Parse<PredictedValue>(Json) });

        var cases = await Get<IPredictionSamples>().ReadYoungAsync(Model, At(0), 1, Token);

        Assert.Equal(
            DatabaseText.Json(DatabaseText.Parse<PredictedValue>(Json)),
            DatabaseText.Json(cases[0].Prediction.Value)
        );
        Assert.Equal(
            ContractsJson
                .Options.GetTypeInfo<PredictedValue>()
                .Properties.Count(property => property.Get is not null),
            JsonElement.Parse(Json).GetPropertyCount()
        );
    }

    [Fact]
    public async Task An_erasure_finds_a_label_inside_a_block_and_leaves_nothing_of_its_row()
    {
        await AddAsync(
            Predicted(1, "other"),
            Predicted(1, "secret-key", row: 1) with
            {
                Inputs = "777777",
            }
        );
        await ReportAsync("other", 1, knownAt: 2);
        await ReportAsync("secret-key", 987654321, knownAt: 2);
        var key = new byte[ValueHasher.KeyBytes];
        var values = new ErasedValues([
            new()
            {
                Id = "erasure",
                Columns = ["person"],
                Key = Convert.ToHexString(key),
                Hashes =
                [
                    new ValueHasher(key).Hash("987654321", ErasureMatch.Everywhere) with
                    {
                        IsErasedEverywhere = true,
                    },
                ],
            },
        ]);

        var finding = Assert.Single(await Get<IDatabaseSearch>().FindRowsAsync(_ => values, Token));
        await finding.Erase!(Token);

        var bodies = await Get<Database>()
            .QueryAsync(
                "test",
                "SELECT body FROM oml_block",
                row => row.GetFieldValue<byte[]>(0),
                Token
            );
        var body = BlockCompression.Decompress(Assert.Single(bodies));
        Assert.Equal((true, false, false), (Has("other"u8), Has("secret-key"u8), Has("777777"u8)));
        Assert.Empty(await Get<IDatabaseSearch>().FindRowsAsync(_ => values, Token));
        Assert.Equal(2, await CountRowsAsync("oml_block_index"));
        Assert.Equal([(1, 1)], await CollectAsync());

        bool Has(ReadOnlySpan<byte> text) => body.AsSpan().IndexOf(text) >= 0;
    }

    [Fact]
    public async Task Retention_keeps_the_newest_rows_exactly_and_those_that_a_cycle_awaits()
    {
        await AddAsync(
            Enumerable
                .Range(0, 200)
                .Select(i =>
                    Predicted(0, null, i) with
                    {
                        At = At(i / 100.0),
                        Inputs = i == 3 ? "3" : null,
                    }
                )
        );

        await Quality.ForgetAsync(Model, At(0), keep: 100, 0, Token);

        List<long> left = [];
        await Get<IDatabaseSearch>().ReadPredictionsAsync(Model, row => left.Add(row.Row), Token);
        Assert.Equal([3, .. Enumerable.Range(100, 100).Select(row => (long)row)], left.Order());
    }

    [Fact]
    public async Task Deleting_a_version_keeps_its_training_rows_and_deleting_the_model_leaves_nothing()
    {
        await AddAsync(Predicted(1, "a"), Predicted(1, null, row: 1) with { Inputs = null });

        await Get<IResourceRows>().PurgeAsync(new(DeletionKinds.Model, $"{Model}@1"), Token);
        List<long> left = [];
        await Get<IDatabaseSearch>().ReadPredictionsAsync(Model, row => left.Add(row.Row), Token);
        await Get<IResourceRows>().PurgeMonitoringAsync(Model, Token);

        Assert.Equal([0], left);
        foreach (
            var table in new[] { "oml_stream", "oml_block", "oml_outcome_block", "oml_block_index" }
        )
            Assert.Equal(0, await CountRowsAsync(table));
    }

    [Fact]
    public async Task The_rows_of_an_earlier_release_keep_their_outcomes_claims_and_order()
    {
        // Collected; claimed by a cycle that died; a default; two open ones of a key; and an outcome without a prediction.
        await Get<Database>()
            .RunAsync(
                "test",
                """
                INSERT INTO oml_quality_prediction (model, id, item, version, reference, predicted_at, value, inputs, row_key, joined, actual, row_state, claims, is_default, window_begin, window_seconds) VALUES
                ('fares', '1-0-3e8-0000000000000001', 0, 1, '', 1000, '{"number":1}', '1', 'a', 1, '10', 2, 1, NULL, 0, 3600),
                ('fares', '1-0-7d0-0000000000000001', 0, 1, '', 2000, '{"number":1}', '2', 'b', 1, '20', 1, 1, NULL, 0, 3600),
                ('fares', '1-0-bb8-0000000000000001', 0, 1, '', 3000, '{"number":1}', '3', 'c', 1, '0', 2, 1, 1, 0, 3600),
                ('fares', '1-0-fa0-0000000000000001', 0, 1, '', 4000, '{"number":1}', '4', '7.0', 0, NULL, 0, NULL, NULL, NULL, NULL),
                ('fares', '1-0-1388-0000000000000001', 0, 1, '', 5000, '{"number":1}', '5', '7.0', 0, NULL, 0, NULL, NULL, NULL, NULL),
                ('fares', '1-0-1770-0000000000000001', 0, 1, '', 6000, NULL, NULL, NULL, 0, '60', NULL, NULL, NULL, NULL, NULL)
                """,
                Token
            );

        // Each batch has a new process.
        while (await new PredictionMigration(Get<Database>()).MoveSomeAsync(Token)) { }

        Assert.Equal(0, await CountRowsAsync(EarlierRows.Table));
        Assert.Equal(JoinStatus.Repeated, (await ReportAsync("a", 11, knownAt: 9)).Status);
        Assert.Equal(JoinStatus.Joined, (await ReportAsync("c", 30, knownAt: 9)).Status);
        Assert.Equal(JoinStatus.Joined, (await ReportAsync("7", 50, knownAt: 9)).Status);
        var rows = await Rows.ClaimAsync(Model, At(9), At(9), 10, Token);
        Assert.Equal(
            [("2", 20, true), ("3", 30, true), ("5", 50, false)],
            rows.Select(row => (row.Prediction.Inputs, row.Truth?.AsNumber(), row.IsRepeated))
        );
    }

    [Fact]
    public async Task A_period_counts_its_predictions_once_before_and_after_they_expire()
    {
        var history = Get<ILoopHistory>();
        await Rows.ChangeStateAsync(Model, state => state, Token);
        await AddAsync(
            Predicted(1, "a"),
            Predicted(2, "b"),
            Predicted(3, "c"),
            Predicted(4_000, "d")
        );
        await ReportAsync("a", 1, knownAt: 9);
        await CollectAsync();
        await ReportAsync("a", 2, knownAt: 10, isCorrection: true);
        await ReportAsync("b", 1, knownAt: 10);
        Assert.Equal(
            (3, 1, 1),
            await history.CountPredictionsAsync(Model, At(0), At(3_600), Token)
        );

        await CollectAsync();
        for (var cleanup = 0; cleanup < 2; cleanup++)
        {
            await Rows.ForgetUnreportedAsync(Model, At(5_000), Token);
            await Quality.ForgetAsync(Model, At(5_000), int.MaxValue, 0, Token);
        }

        Assert.Equal(0, await CountRowsAsync("oml_outcome_block"));
        Assert.Equal(
            (3, 0, 0),
            await history.CountPredictionsAsync(Model, At(0), At(3_600), Token)
        );
        Assert.Equal(
            (1, 0, 0),
            await history.CountPredictionsAsync(Model, At(3_600), At(7_200), Token)
        );
    }

    [Fact]
    public async Task An_event_is_kept_once_until_it_is_too_old_or_its_model_is_purged()
    {
        var history = Get<ILoopHistory>();
        var now = Get<TimeProvider>().GetUtcNow();
        LoopEvent recent = new(
            LoopEventKind.Promotion,
            now.AddYears(-1).ToUnixTimeMilliseconds(),
            2
        );
        LoopEvent old = new(LoopEventKind.Cycle, now.AddYears(-6).ToUnixTimeMilliseconds(), 1);
        await Rows.ChangeStateAsync(Model, state => state, Token);

        await history.RecordAsync(Model, [recent, old], Token);
        await history.RecordAsync(Model, [recent], Token);
        Assert.Equal([recent], await history.ReadAsync(Model, now.AddYears(-9), now, Token));

        await Get<IResourceRows>().PurgeMonitoringAsync(Model, Token);
        await history.RecordAsync(Model, [recent], Token);
        Assert.Empty(await history.ReadAsync(Model, now.AddYears(-9), now, Token));
    }
}
