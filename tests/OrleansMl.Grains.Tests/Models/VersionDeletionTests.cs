using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Grains.Models;

namespace OrleansMl.Grains.Tests.Models;

public sealed class VersionDeletionTests
{
    private static readonly FakeTimeProvider Time = new();
    private static readonly ModelState TwoVersions = new()
    {
        LastVersion = 2,
        Aliases = new Dictionary<string, int> { ["champion"] = 2, ["staging"] = 2 },
    };
    private readonly VersionDeletion _deletion = new(
        "churn",
        new ModelAliases("churn", new ModelOptions(), Time),
        Time
    );

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, null)]
    public void A_restored_version_becomes_champion_again_unless_it_has_a_successor(
        bool hasSuccessor,
        int? champion
    )
    {
        var state = _deletion.Trash(TwoVersions, 2, force: true, "ada");
        Assert.Empty(state.Aliases);
        if (hasSuccessor)
            state = state with { LastVersion = 3 };

        var restored = _deletion.Restore(state, state.Trashed![0], "ada");

        Assert.Equal(champion, ModelAliases.Find(restored.Aliases, "champion"));
        Assert.Equal(2, restored.Aliases["staging"]);
    }

    [Fact]
    public void Force_does_not_trash_the_champion_of_a_model_that_requires_approval()
    {
        var reviewed = TwoVersions with { Review = new() { IsRequired = true } };

        Assert.Throws<ConflictException>(() => _deletion.Trash(reviewed, 2, force: true, "ada"));
    }
}
