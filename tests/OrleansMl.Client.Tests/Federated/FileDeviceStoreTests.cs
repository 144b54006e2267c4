using OrleansMl.Client.Federated;

namespace OrleansMl.Client.Tests.Federated;

public sealed class FileDeviceStoreTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-device-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Folder => Path.Combine(_folder.FullName, "device");

    [Fact]
    public async Task An_entry_outlives_the_app_and_is_replaced_whole()
    {
        await new FileDeviceStore(Folder).WriteAsync("secret", new byte[] { 1, 2, 3 }, Token);
        await new FileDeviceStore(Folder).WriteAsync("secret", new byte[] { 4 }, Token);

        var store = new FileDeviceStore(Folder);

        Assert.Equal([4], await store.ReadAsync("secret", Token));
        Assert.Null(await store.ReadAsync("control-phones", Token));
        Assert.Equal(["secret"], Directory.GetFiles(Folder).Select(Path.GetFileName));
    }

    [Fact]
    public async Task A_partially_written_entry_is_ignored()
    {
        var store = new FileDeviceStore(Folder);
        await store.WriteAsync("control-phones", new byte[] { 1 }, Token);
        await File.WriteAllBytesAsync(
            Path.Combine(Folder, "control-phones.partial"),
            [9, 9],
            Token
        );

        Assert.Equal([1], await store.ReadAsync("control-phones", Token));
        await store.WriteAsync("control-phones", new byte[] { 2 }, Token);
        Assert.Equal([2], await store.ReadAsync("control-phones", Token));
    }

    [Fact]
    public async Task Only_the_owner_can_read_the_secret()
    {
        if (OperatingSystem.IsWindows())
        {
            Assert.Skip("Windows has no file modes.");
            return;
        }
        await new FileDeviceStore(Folder).WriteAsync("secret", new byte[32], Token);

        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            File.GetUnixFileMode(Path.Combine(Folder, "secret"))
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData("../secret")]
    [InlineData(".hidden")]
    [InlineData("a/b")]
    public async Task A_name_that_is_a_path_is_rejected(string name)
    {
        var store = new FileDeviceStore(Folder);

        await Assert.ThrowsAsync<ArgumentException>(() =>
            store.WriteAsync(name, new byte[1], Token).AsTask()
        );
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
