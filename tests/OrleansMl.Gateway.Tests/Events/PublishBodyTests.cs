using System.Text;
using System.Text.Json;
using OrleansMl.Gateway.Events;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Tests.Events;

public sealed class PublishBodyTests
{
    [Fact]
    public void One_pass_reads_what_the_serializer_reads_whichever_character_is_changed()
    {
        const string Rest =
            """:[{"id":"a","key":null,"data":{"x":[-1.50e3,"b"]}},{"data":"c","type":"t","id":"d","key":"k"}]} """;
        Assert.StartsWith("a|||", Read($"{{\"events\"{Rest}"), StringComparison.Ordinal);

        for (var i = 0; i < Rest.Length; i++)
        {
            foreach (var other in " \"\\{]},1+<'/@_é")
            {
                // Only the serializer knows a name in another case.
                var rest = $"{Rest[..i]}{other}{Rest[(i + 1)..]}";
                Assert.Equal(Read($"{{\"Events\"{rest}"), Read($"{{\"events\"{rest}"));
            }
        }
    }

    private static string Read(string body)
    {
        try
        {
            return string.Join(
                '\n',
                PublishBody
                    .Read(Encoding.UTF8.GetBytes(body))
                    .Select(e =>
                        $"{e.Id}|{e.Key}|{e.Type}|{e.IsJson}|{Encoding.UTF8.GetString(e.Data.Span)}"
                    )
            );
        }
        catch (Exception e) when (e is JsonException or RequestException)
        {
            return "invalid";
        }
    }
}
