using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Architecture.Tests;

/// <summary>The analyzer holds each library to its PublicAPI.Shipped.txt. These tests keep a break from being accepted by editing the lists.</summary>
public sealed class PublicApiTests
{
    /// <summary>The start of each list's SHA-256 at release 0.8.0. Only a release changes them.</summary>
    private static readonly Dictionary<string, string> Released = new()
    {
        ["OrleansMl.Aspire.Hosting"] = "4dcaf7f193c8e1b2",
        ["OrleansMl.Client"] = "b2bef4e5f64f4a04",
        ["OrleansMl.Contracts"] = "6ac0eb36ccbd0cc5",
        ["OrleansMl.Devices"] = "7bb23aba8d916dea",
        ["OrleansMl.Hosting"] = "93c7576fed7f6ad0",
        ["OrleansMl.Testing"] = "11ec9c4061965d63",
        ["OrleansMl.Updates"] = "7c28182c47dd83fe",
    };

    /// <summary>The packages that applications compile against.</summary>
    public static TheoryData<string> Libraries =>
        [
            .. SourceTree
                .Files("*.csproj")
                .Where(path =>
                    File.ReadAllText(Path.Combine(SourceTree.Root, path))
                        .Contains("build/Library.props", StringComparison.Ordinal)
                )
                .Select(path => Path.GetFileNameWithoutExtension(path)),
        ];

    [Theory]
    [MemberData(nameof(Libraries))]
    public void The_shipped_API_is_that_of_the_last_release(string library)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(Read(library, "Shipped")));

        Assert.StartsWith(Released[library], Convert.ToHexStringLower(hash));
    }

    [Theory]
    [MemberData(nameof(Libraries))]
    public void No_shipped_API_is_marked_as_removed(string library) =>
        Assert.DoesNotContain("*REMOVED*", Read(library, "Unshipped"));

    /// <summary>Comparisons of releases read this package's API from PublicApi.txt, because a silo's build lacks its assembly.</summary>
    [Fact]
    public void The_Aspire_declarations_have_the_shipped_methods()
    {
        const string Library = "OrleansMl.Aspire.Hosting";
        var declared = File.ReadAllText(
                Path.Combine(SourceTree.Root, "src", Library, "PublicApi.txt")
            )
            .Replace(
                "[Aspire.Hosting.ApplicationModel.ResourceName] ",
                "",
                StringComparison.Ordinal
            );
        var shipped = Read(Library, "Shipped").Replace("!", "", StringComparison.Ordinal);

        Assert.Equal(Methods(shipped), Methods(declared));

        static List<string> Methods(string text) =>
            [
                .. text.Split('\n')
                    .Where(line => line.Contains("(this ", StringComparison.Ordinal))
                    .Select(line => line.Split('(', ')'))
                    .Select(parts => $"{parts[0].Split(' ', '.')[^1]}({parts[1]})")
                    .Order(StringComparer.Ordinal),
            ];
    }

    private static string Read(string library, string list) =>
        File.ReadAllText(Path.Combine(SourceTree.Root, "src", library, $"PublicAPI.{list}.txt"))
            .ReplaceLineEndings("\n");
}
