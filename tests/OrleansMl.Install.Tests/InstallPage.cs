namespace OrleansMl.Install.Tests;

/// <summary>The commands of the installation page, as they are printed.</summary>
internal static class InstallPage
{
    /// <summary>The blocks of commands below a heading, each a list of commands without their comments.</summary>
    public static IReadOnlyList<IReadOnlyList<string>> Blocks(string heading)
    {
        var lines = File.ReadLines(Path.Combine(SourceTree.Root, "docs/getting-started/install.md"))
            .SkipWhile(line => line != heading)
            .Skip(1)
            .TakeWhile(line => !line.StartsWith("##", StringComparison.Ordinal));
        var blocks = new List<List<string>>();
        var inside = false;
        foreach (var line in lines)
        {
            if (line.StartsWith("```", StringComparison.Ordinal))
            {
                inside = line == "```sh";
                if (inside)
                    blocks.Add([]);
            }
            else if (inside && line.Length > 0)
            {
                blocks[^1].Add(line);
            }
        }
        return blocks;
    }
}
