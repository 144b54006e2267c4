using System.Text.RegularExpressions;

namespace OrleansMl.Install.Tests;

public sealed partial class ExampleShopTests
{
    [Fact]
    public async Task The_tutorial_takes_the_shop_from_its_rule_to_a_new_label()
    {
        Packages.RequireMachines();
        var page = await ReadPageAsync("docs/tutorials/shop.md");
        var commands = FindBlocks(page, "sh");
        var code = FindBlocks(page, "csharp");
        await RunInCopyAsync("");

        var month = await RunShopAsync(commands[0], commands[1..4]);
        Assert.Contains("The model beats the rule", month);
        Assert.Contains("The model has 1400 rows", month);
        Assert.Contains("The rule predicted 0 of 350", month);
        Assert.Contains("\"contributions\":[{", month);

        foreach (var file in Directory.GetFiles(AppFolder, "*.cs"))
            await EditAsync(file, OldName, NewName);
        var order = Path.Combine(AppFolder, "Order.cs");
        await EditAsync(order, $"[Id(4)]\n    public int {NewName} {{ get; init; }}", code[1]);
        await EditAsync(order, "namespace", "using OrleansMl.Client.Typed;\nnamespace");
        Assert.Contains(
            "The rule predicted 0 of 350 orders. The model has 1750 rows",
            await RunShopAsync(commands[0], commands[4])
        );

        await EditAsync(Path.Combine(AppFolder, "LateOrders.cs"), "Key =", $"{code[2]} Key =");
        var relabeled = await RunShopAsync(commands[0], commands[5]);
        Assert.DoesNotContain("The rule predicted 0 ", relabeled);
        Assert.Contains("The model has 350 rows", relabeled);
    }

    [Fact]
    public async Task The_whole_loop_with_a_rule_takes_twelve_lines()
    {
        Packages.RequireMachines();
        var program = FindBlocks(await ReadPageAsync("docs/reference/applications.md"), "csharp")[
            0
        ];
        Assert.InRange(program.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length, 1, 12);
        await RunInCopyAsync("rm Shop/*.cs");
        await File.WriteAllTextAsync(Path.Combine(AppFolder, "Program.cs"), program, Cancel);
        await BuildShopAsync();

        using var silo = new ShopSilo(AppFolder, primary: null);
        await silo.WaitForAsync("GET /late/1/700", "\"value\":true");
        for (var id = 2; id <= 600; id++)
        {
            var km = id * 37 % 800;
            Assert.StartsWith(Ok, await silo.SendAsync($"GET /late/{id}/{km}"));
            Assert.Equal("200 true", await silo.SendAsync($"POST /late/{id}/{km > 200}"));
        }

        // Only a model knows that this distance is late.
        await silo.WaitForAsync("GET /late/0/350", "\"value\":true");
    }

    private static Task<string> ReadPageAsync(string path) =>
        File.ReadAllTextAsync(Path.Combine(SourceTree.Root, path), Cancel);

    private static string[] FindBlocks(string page, string language) =>
        [
            .. CodeBlock()
                .Matches(page)
                .Where(block => block.Groups["language"].Value == language)
                .Select(block => block.Groups["code"].Value),
        ];

    private static async Task EditAsync(string file, string text, string replacement) =>
        await File.WriteAllTextAsync(
            file,
            (await File.ReadAllTextAsync(file, Cancel)).Replace(
                text,
                replacement,
                StringComparison.Ordinal
            ),
            Cancel
        );

    private Task BuildShopAsync() =>
        RunInFolderAsync(
            """
            RestoreAdditionalProjectSources=$PACKAGES dotnet build Shop
            ln -sfn bin/Debug/net11.0/linux-x64 Shop/out
            """
        );

    /// <summary>Builds and starts the shop as it now is, and returns what the commands print.</summary>
    private async Task<string> RunShopAsync(string signIn, params string[] commands)
    {
        await BuildShopAsync();
        using var silo = new ShopSilo(AppFolder, primary: null);
        await silo.WaitForAsync("GET /ready", Ok);

        var (code, printed) = await Shell.RunAsync(
            "env",
            $"--chdir={_folder}",
            $"SHOP={silo.Url}",
            "bash",
            "-ec",
            signIn + string.Concat(commands)
        );
        output.WriteLine(printed);
        Assert.True(code == 0, $"{printed}\n{string.Join('\n', silo.Log.TakeLast(50))}");
        await silo.StopAsync();
        return printed;
    }

    [GeneratedRegex("```(?<language>\\w+)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
