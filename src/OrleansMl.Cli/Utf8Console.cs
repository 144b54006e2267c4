using System.Text;

namespace OrleansMl.Cli;

/// <summary>Switches standard output and error to UTF-8 on Windows, whose legacy code page would turn other characters into question marks.</summary>
internal sealed class Utf8Console : IDisposable
{
    private readonly Encoding? _previous;

    public Utf8Console()
    {
        if (!OperatingSystem.IsWindows())
            return;

        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        if (!Console.IsOutputRedirected)
        {
            _previous = Console.OutputEncoding;
            Console.OutputEncoding = utf8;
        }
        else
            Console.SetOut(
                new StreamWriter(Console.OpenStandardOutput(), utf8) { AutoFlush = true }
            );

        if (Console.IsErrorRedirected)
            Console.SetError(
                new StreamWriter(Console.OpenStandardError(), utf8) { AutoFlush = true }
            );
    }

    // The code page belongs to the terminal and outlives this process.
    public void Dispose()
    {
        if (_previous is not null)
            Console.OutputEncoding = _previous;
    }
}
