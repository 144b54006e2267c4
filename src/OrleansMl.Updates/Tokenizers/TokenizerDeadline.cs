using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>Bounds the time that the current thread spends on one text. A pattern's own timeout restarts with every match.</summary>
internal static class TokenizerDeadline
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    [ThreadStatic]
    private static long s_end;

    public static void Start() => s_end = Environment.TickCount64 + (long)Limit.TotalMilliseconds;

    public static void Check()
    {
        if (Environment.TickCount64 > s_end)
            throw new InvalidInputException(
                Invariant(
                    $"The tokenizer needs more than {Limit.TotalSeconds} s for a text. Shorten the text, or simplify the patterns in tokenizer.json."
                )
            );
    }
}
