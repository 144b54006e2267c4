using System.IO.Compression;
using OrleansMl.Contracts;
using OrleansMl.Core.Code;

namespace OrleansMl.Core.Tests.Code;

public sealed class CodeArchiveTests
{
    [Fact]
    public void The_same_files_give_the_same_archive_however_they_were_packed()
    {
        using var single = new MemoryStream();
        CodeArchive.WriteFile("a.py", new byte[100], single);

        Assert.Equal(single.ToArray(), Rewrite(Zip("./a.py")));
        Assert.Equal(Rewrite(Zip("a.py", "lib/b.py")), Rewrite(Zip("lib/b.py", "a.py")));
    }

    [Theory]
    [InlineData("../a.py")]
    [InlineData("/etc/a.py")]
    [InlineData("lib\\..\\..\\a.py")]
    [InlineData("a.py", "a.py")]
    [InlineData("lib", "lib/a.py")]
    [InlineData("1", "2", "3", "4")]
    public void Paths_outside_the_folder_conflicts_and_too_many_bytes_are_rejected(
        params string[] paths
    ) => Assert.Throws<InvalidInputException>(() => Rewrite(Zip(paths)));

    [Fact]
    public void Only_an_upload_can_be_opened_as_code()
    {
        using var upload = CodeArchive.Open(new MemoryStream(Rewrite(Zip("a.py"))));

        Assert.NotNull(upload);
        Assert.Null(CodeArchive.Open(Zip("weights.bin")));
        Assert.Null(CodeArchive.Open(new MemoryStream(new byte[100])));
    }

    private static byte[] Rewrite(Stream zip)
    {
        using var archive = new MemoryStream();
        CodeArchive.WriteZip(zip, maxBytes: 300, archive);
        return archive.ToArray();
    }

    private static MemoryStream Zip(params string[] paths)
    {
        var zip = new MemoryStream();
        using (var archive = new ZipArchive(zip, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var path in paths)
            {
                using var entry = archive.CreateEntry(path).Open();
                entry.Write(new byte[100]);
            }
        }
        return zip;
    }
}
