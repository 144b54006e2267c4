using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Security;

public abstract class AuditLogContract(DatabaseProvider? provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private IAuditLog Log => Get<IAuditLog>();

    [Fact]
    public async Task A_project_filter_matches_the_prefix_of_the_subjects_name()
    {
        foreach (var subject in "model/a.x model/ab.x model/a project/a group/t/a.x".Split(' '))
            await Log.RecordAsync(new AuditEntry("root", "change", subject), Token);

        var query = new AuditQuery { Projects = ["a"], AlsoSubjects = ["project/a"] };
        var records = await Log.ListAsync(query, Token);

        Assert.Equal(["project/a", "model/a.x"], records.Select(record => record.Subject));
    }

    [Fact]
    public async Task Records_read_newest_first_page_by_page()
    {
        for (var i = 0; i < 7; i++)
            await Log.RecordAsync(new AuditEntry($"a{i}", "model.alias.move", "model/m"), Token);

        var first = await Log.ListAsync(new AuditQuery(Limit: 4), Token);
        var rest = await Log.ListAsync(new AuditQuery(Before: first[^1].Id, Limit: 4), Token);

        Assert.Equal(
            ["a6", "a5", "a4", "a3", "a2", "a1", "a0"],
            first.Concat(rest).Select(record => record.Actor)
        );
    }

    [Fact]
    public async Task A_repeated_request_record_is_stored_once_and_its_outcome_separately()
    {
        var asked = new AuditEntry("ci", "key.create", "key/x", AuditOutcome.Asked, Request: "r1");
        await Log.RecordAsync(asked, Token);
        await Log.RecordAsync(asked, Token);
        await Log.RecordAsync(asked with { Outcome = AuditOutcome.Done, Detail = "d" }, Token);

        var records = await Log.ListAsync(new AuditQuery(Request: "r1"), Token);

        Assert.Equal(
            [AuditOutcome.Done, AuditOutcome.Asked],
            records.Select(record => record.Outcome)
        );
        Assert.Equal("d", records[0].Detail);

        await Log.RecordAsync(asked with { Request = "r2" }, Token);
        var changes = new AuditQuery { OncePerChange = true };
        Assert.Equal(
            [("r2", AuditOutcome.Asked), ("r1", AuditOutcome.Done)],
            (await Log.ListAsync(changes, Token)).Select(each => (each.Request, each.Outcome))
        );
        var unfinished = await Log.ListAsync(changes with { Outcome = AuditOutcome.Asked }, Token);
        Assert.Equal("r2", Assert.Single(unfinished).Request);
    }

    [Fact]
    public async Task Actor_action_subject_and_time_filter_together()
    {
        await Log.RecordAsync(new AuditEntry("ci", "model.alias.move", "model/a"), Token);
        await Log.RecordAsync(new AuditEntry("ci", "model.policy.set", "model/b"), Token);
        await Log.RecordAsync(new AuditEntry("ci", "key.create", "key/a"), Token);
        await Log.RecordAsync(new AuditEntry("ann", "model.alias.move", "model/a"), Token);

        var found = await Log.ListAsync(
            new AuditQuery("ci", "model.", "model/", From: DateTimeOffset.UnixEpoch),
            Token
        );

        Assert.Equal(["model/b", "model/a"], found.Select(record => record.Subject));
        Assert.Empty(await Log.ListAsync(new AuditQuery(To: DateTimeOffset.UnixEpoch), Token));
    }

    [Fact]
    public async Task Old_records_are_deleted_in_batches_and_newer_ones_are_kept()
    {
        for (var i = 0; i < 7; i++)
            await Log.RecordAsync(new AuditEntry($"a{i}", "model.alias.move", "model/m"), Token);
        var cutoff = (await Log.ListAsync(new AuditQuery(Actor: "a5"), Token))[0].At;

        Assert.Equal(3, await Log.DeleteAsync(cutoff, limit: 3, Token));
        Assert.Equal(["a6", "a5", "a4", "a3"], await ActorsAsync());
        Assert.Equal(2, await Log.DeleteAsync(cutoff, limit: 3, Token));
        Assert.Equal(0, await Log.DeleteAsync(cutoff, limit: 3, Token));
        Assert.Equal(["a6", "a5"], await ActorsAsync());

        async Task<IEnumerable<string>> ActorsAsync() =>
            (await Log.ListAsync(new AuditQuery(), Token)).Select(record => record.Actor);
    }

    [Fact]
    public async Task Silos_that_start_together_share_one_cluster_key()
    {
        var keys = Get<IClusterKeys>();

        var read = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => keys.ReadAsync(Token)));

        Assert.Equal(32, read[0].Single().Secret.Length);
        Assert.Single(
            read.Select(some => Convert.ToHexString(some.Single().Secret.Span)).Distinct()
        );
    }

    [Fact]
    public async Task A_device_key_is_kept_once_until_it_is_removed()
    {
        var keys = Get<IClusterKeys>();
        await keys.KeepDeviceKeyAsync([1, 2], Token);
        await keys.KeepDeviceKeyAsync([1, 2], Token);

        await keys.RemoveDeviceKeysAsync(DateTimeOffset.UnixEpoch, Token);
        Assert.Equal([1, 2], Assert.Single(await keys.ReadDeviceKeysAsync(Token)));

        await keys.RemoveDeviceKeysAsync(DateTimeOffset.MaxValue, Token);
        Assert.Empty(await keys.ReadDeviceKeysAsync(Token));
    }

    [Fact]
    public async Task Silos_share_one_prediction_secret_that_outlasts_their_keys()
    {
        var keys = Get<IClusterKeys>();
        var read = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => keys.ReadPredictionSecretAsync(Token))
        );

        var first = (await keys.ReadAsync(Token))[0].Id;
        await keys.AddAsync(first, Token);
        await keys.RemoveAsync(first, Token);

        var later = (await keys.ReadPredictionSecretAsync(Token)).ToArray();
        Assert.Equal(32, later.Length);
        Assert.All(read, secret => Assert.Equal(later, secret.ToArray()));
    }
}
