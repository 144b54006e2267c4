using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Security;

public sealed class ApiKeyRingGrainTests
{
    private static readonly TestSilo[] TwoSilos =
    [
        new("gateway", ["cpu:0"]),
        new("gateway,serve,train", ["cpu:0"]),
    ];

    private static CancellationToken Cancel => GrainCluster.Cancel;

    private static IApiKeyRingGrain Ring(GrainCluster cluster) =>
        cluster.Grains.GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key);

    private static ApiKeyChange New(string name, string secret) =>
        new()
        {
            CommandId = $"create-{name}",
            Id = name,
            Digest = ApiKeyText.Digest(secret),
            Name = name,
            Roles = [AccessRole.Predictor],
            Models = ["m*"],
            By = "root",
        };

    private static KeyRingEntry? Find(GrainCluster cluster, int silo, string secret)
    {
        Span<byte> digest = stackalloc byte[32];
        ApiKeyText.Hash(secret, digest);
        return cluster.Inner.Silos[silo].ServiceProvider.GetRequiredService<KeyRing>().Find(digest);
    }

    [Fact]
    public async Task Every_silo_applies_a_change_before_it_is_acknowledged()
    {
        await using var cluster = await GrainCluster.StartAsync(null, TwoSilos);

        var made = await Ring(cluster).CreateAsync(New("a", "s1"), Cancel);

        Assert.Equal(["silo-0", "silo-1"], made.Confirmed);
        Assert.Empty(made.Unconfirmed);
        for (var silo = 0; silo < 2; silo++)
            Assert.Null(Find(cluster, silo, "s1")!.Key.RevokedAt);
        var revoked = await Ring(cluster)
            .RevokeAsync(new ApiKeyChange { CommandId = "revoke", Id = "a" }, Cancel);
        Assert.Equal(["silo-0", "silo-1"], revoked.Confirmed);
        for (var silo = 0; silo < 2; silo++)
            Assert.NotNull(Find(cluster, silo, "s1")!.Key.RevokedAt);
    }

    [Fact]
    public async Task A_repeated_command_makes_no_second_key_and_survives_the_activation()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var first = await Ring(cluster).CreateAsync(New("a", "s1"), Cancel);
        await cluster.DeactivateAsync(Ring(cluster));

        var again = await Ring(cluster).CreateAsync(New("a", "s2") with { Id = "other" }, Cancel);

        Assert.False(first.Repeated);
        Assert.True(again.Repeated);
        Assert.Equal("a", again.Key.Id);
        Assert.Null(Find(cluster, 0, "s2"));
        Assert.Single((await Ring(cluster).GetAsync(Cancel)).Keys);
    }

    [Fact]
    public async Task A_revocation_with_the_id_of_another_command_is_rejected_and_not_reported_as_done()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await Ring(cluster).CreateAsync(New("a", "s1"), Cancel);
        await Ring(cluster).CreateAsync(New("b", "s2"), Cancel);
        var rotate = new ApiKeyChange
        {
            CommandId = "deploy-7",
            Id = "a",
            Digest = ApiKeyText.Digest("s3"),
        };
        await Ring(cluster).RotateAsync(rotate, Cancel);

        foreach (var id in new[] { "a", "b" })
            await Assert.ThrowsAsync<ConflictException>(() =>
                Ring(cluster)
                    .RevokeAsync(new ApiKeyChange { CommandId = "deploy-7", Id = id }, Cancel)
            );

        Assert.True((await Ring(cluster).RotateAsync(rotate, Cancel)).Repeated);
        Assert.All((await Ring(cluster).GetAsync(Cancel)).Keys, key =>
            Assert.Null(key.Key.RevokedAt)
        );
    }

    [Fact]
    public async Task A_command_kept_without_its_kind_is_still_known()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await Ring(cluster).CreateAsync(New("a", "s1"), Cancel);
        await cluster.DeactivateAsync(Ring(cluster));
        cluster.Storage.Rewrite($"{Ring(cluster).GetGrainId()}", json =>
        {
            var old = json.Replace(",\"kind\":\"create\"", "", StringComparison.Ordinal);
            Assert.NotEqual(json, old);
            return old;
        });

        Assert.True((await Ring(cluster).CreateAsync(New("a", "s2"), Cancel)).Repeated);
    }

    [Fact]
    public async Task A_rotated_key_has_two_secrets_until_the_grace_ends()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await Ring(cluster).CreateAsync(New("a", "s1"), Cancel);

        var rotated = await Ring(cluster)
            .RotateAsync(
                new ApiKeyChange
                {
                    CommandId = "rotate",
                    Id = "a",
                    Digest = ApiKeyText.Digest("s2"),
                    Grace = TimeSpan.FromHours(1),
                },
                Cancel
            );

        Assert.Equal(cluster.Time.GetUtcNow().AddHours(1), rotated.Key.PreviousUntil);
        Assert.Equal(rotated.Key.PreviousUntil, Find(cluster, 0, "s1")!.Until);
        Assert.Null(Find(cluster, 0, "s2")!.Until);
    }

    [Fact]
    public async Task Wrong_keys_are_rejected_by_name()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await Ring(cluster).CreateAsync(New("a", "s1"), Cancel);

        var wrong = await Assert.ThrowsAsync<InvalidInputException>(() =>
            Ring(cluster)
                .CreateAsync(
                    New("b", "s2") with
                    {
                        Name = "B B",
                        Roles = [],
                        Models = ["../x"],
                        ExpiresAt = cluster.Time.GetUtcNow(),
                    },
                    Cancel
                )
        );
        foreach (var part in new[] { "name:", "roles:", "models:", "expiresAt:" })
            Assert.Contains(part, wrong.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ConflictException>(() =>
            Ring(cluster)
                .CreateAsync(New("a", "s2") with { CommandId = "another", Id = "b" }, Cancel)
        );
        await Assert.ThrowsAsync<NotFoundException>(() =>
            Ring(cluster).RevokeAsync(new ApiKeyChange { CommandId = "c", Id = "none" }, Cancel)
        );
    }

    [Fact]
    public async Task During_an_upgrade_no_key_gets_a_role_that_older_silos_cannot_read()
    {
        await using var cluster = await GrainCluster.StartAsync(services =>
            services.AddSingleton<Core.Operations.IClusterUpgrade>(new FixedUpgrade(isOpen: true))
        );

        await Assert.ThrowsAsync<ConflictException>(() =>
            Ring(cluster).CreateAsync(New("a", "s1") with { Roles = [AccessRole.Backend] }, Cancel)
        );
        await Ring(cluster)
            .CreateAsync(New("a", "s1") with { Roles = [AccessRole.Trainer] }, Cancel);
    }

    [Fact]
    public async Task A_change_that_could_not_be_written_is_seen_by_no_silo()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await Ring(cluster).CreateAsync(New("a", "s1"), Cancel);
        cluster.Faults.Down = true;

        await Assert.ThrowsAsync<UnavailableException>(() =>
            Ring(cluster).RevokeAsync(new ApiKeyChange { CommandId = "r", Id = "a" }, Cancel)
        );

        cluster.Faults.Down = false;
        Assert.Null(Find(cluster, 0, "s1")!.Key.RevokedAt);

        // A call that reaches the grain while it is being deactivated gets the write's error, which callers retry.
        var ring = await GrainRetry.CallAsync(
            () => Ring(cluster).GetAsync(Cancel),
            TimeProvider.System,
            Cancel
        );
        Assert.Null(ring.Keys[0].Key.RevokedAt);
    }
}
