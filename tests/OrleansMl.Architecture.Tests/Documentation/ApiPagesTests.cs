using System.Reflection;

namespace OrleansMl.Architecture.Tests.Documentation;

public sealed class ApiPagesTests
{
    private static readonly string[] Folder = ["docs", "reference", "dotnet"];

    [Fact]
    public void The_API_reference_matches_the_code()
    {
        var pages = ApiPages.Write("OrleansMl.Contracts", "OrleansMl.Client", "OrleansMl.Devices");
        foreach (var (name, text) in pages)
            CommittedPage.AssertIs(text, [.. Folder, name]);
        var folder = Path.Combine([SourceTree.Root, .. Folder]);
        foreach (
            var file in Directory
                .EnumerateFiles(folder)
                .Where(f => !pages.ContainsKey(Path.GetFileName(f)))
        )
        {
            if (CommittedPage.Regenerates)
                File.Delete(file);
            else
                Assert.Fail(
                    $"docs/reference/dotnet/{Path.GetFileName(file)} describes a namespace that is gone: run scripts/docs."
                );
        }
    }

    [Fact]
    public void A_page_has_types_members_parameters_and_exceptions()
    {
        var page = ApiPages.Write("OrleansMl.Contracts")["OrleansMl.Contracts.Models.md"];
        Assert.Contains("## IModelGrain\n\n*Interface.*", page, StringComparison.Ordinal);
        Assert.Contains("### `Task<ModelSnapshot> MoveAliasAsync(", page, StringComparison.Ordinal);
        Assert.Contains("- Throws `", page, StringComparison.Ordinal);
        Assert.DoesNotContain("GetHashCode", page, StringComparison.Ordinal);
    }

    [Fact]
    public void An_interface_and_its_class_share_inherited_comments()
    {
        var docs = XmlDocs.Of(House.Load("OrleansMl.Client"));

        AssertShared("Trust.KeysClient", "Trust.IKeysClient", "RotateAsync");
        AssertShared("Erasure.IErasuresClient", "Erasure.ErasuresClient", "SubmitAsync");

        void AssertShared(string source, string heir, string method)
        {
            var expected = docs.Summary(Method(source, method));
            Assert.NotEmpty(expected);
            Assert.Equal(expected, docs.Summary(Method(heir, method)));
        }

        static MethodInfo Method(string type, string name) =>
            House
                .Load("OrleansMl.Client")
                .GetType($"OrleansMl.Client.{type}", throwOnError: true)!
                .GetMethod(name)!;
    }
}
