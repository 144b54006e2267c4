using static OrleansMl.Architecture.Tests.TypeDependencies;

namespace OrleansMl.Architecture.Tests;

/// <summary>Checks the order of the kernel's <see cref="Subjects"/> across its projects.</summary>
public sealed class SubjectTests
{
    // Lower this with the list. It must never rise.
    private const int MaxListed = 90;

    private static readonly string ListPath = Path.Combine(
        SourceTree.Root,
        "tests",
        "upward-references.txt"
    );

    [Fact]
    public void Only_the_listed_types_use_a_higher_subject_and_each_of_them_still_does()
    {
        var found = FindUpward(
            Subjects.Projects.SelectMany(project =>
                TypeDependencies.Of(House.Load($"OrleansMl.{project}").Location)
            )
        );
        var listed = File.ReadLines(ListPath).Where(line => !line.StartsWith('#')).ToList();

        var added = found.Except(listed).ToList();
        var gone = listed.Except(found).ToList();
        Assert.True(
            added is [],
            $"Move what these types use down, or give them a contract to call:\n{string.Join('\n', added)}"
        );
        Assert.True(
            gone is [],
            $"Remove these lines from {ListPath}, and lower {nameof(MaxListed)}:\n{string.Join('\n', gone)}"
        );
        Assert.Equal(MaxListed, listed.Select(line => line.Split(' ')[0]).Distinct().Count());
    }

    [Fact]
    public void A_planted_upward_reference_is_found_across_projects()
    {
        TypeName dataset = new("OrleansMl.Grains.Datasets", "DatasetGrain");
        TypeName flow = new("OrleansMl.Core.Flows", "FlowPlan");

        Assert.Equal(
            ["Grains.Datasets.DatasetGrain uses flows"],
            FindUpward([(dataset, flow), (flow, dataset), (dataset, new("System", "String"))])
        );
    }

    [Fact]
    public void A_folder_without_a_subject_is_an_error() =>
        Assert.Throws<InvalidOperationException>(() =>
            Subjects.RankOf(new("OrleansMl.Core.Unlisted", "Type"))
        );

    private static List<string> FindUpward(IEnumerable<(TypeName From, TypeName To)> dependencies)
    {
        // A project's options lie in its top folder, which counts as wiring, and every subject may read them.
        var lines =
            from each in dependencies
            let rank = Subjects.RankOf(each.To)
            where
                rank > Subjects.RankOf(each.From)
                && Subjects.Order[rank.Value].Name != Subjects.Wiring
            select $"{each.From.Namespace["OrleansMl.".Length..]}.{each.From.Name.Split('`')[0]} uses {Subjects.Order[rank.Value].Name}";
        return [.. lines.Distinct().Order(StringComparer.Ordinal)];
    }
}
