using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Tests.Serving;

public sealed class LoadQuarantineTests : IDisposable
{
    private static readonly ModelVersionId Version = new("poison", 1);

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-loads-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Only_two_loads_that_never_returned_quarantine_a_version()
    {
        for (var i = 0; i < 3; i++)
            Assert.Throws<IOException>(() => Load(Version, () => throw new IOException()));

        // A load within a load finds the folder as a restarted process would.
        Assert.Equal(1, Load(Version, () => Load(Version, () => 1)));
        Assert.Equal(2, Load(Version, () => Load(Version, () => Load(new("poison", 2), () => 2))));
        Assert.Throws<UnavailableException>(() =>
            Load(Version, () => Load(Version, () => Load(Version, () => 3)))
        );
    }

    private int Load(ModelVersionId version, Func<int> load) =>
        new LoadQuarantine(_folder, TimeSpan.FromMinutes(5), TimeProvider.System).Load(
            version,
            load
        );
}
