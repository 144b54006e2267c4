using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.ML.OnnxRuntime;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>
/// The least work that a server of this model can do: it waits for a request's bytes, runs the model on preallocated tensors and sends a
/// fixed response. It parses and allocates nothing. If this server misses a goal, the machine leaves no room to meet it.
/// </summary>
internal static class BareServer
{
    public const string Name = "serving-bare";

    private const int Classes = 10;

    private static readonly byte[] Response = Encoding.ASCII.GetBytes(
        $"HTTP/1.1 200 OK\r\nContent-Length: {Classes * sizeof(float)}\r\n\r\n{new string('0', Classes * sizeof(float))}"
    );

    /// <summary>
    /// Serves one connection at a time until standard input ends, and prints its address as JSON. The arguments are the model file,
    /// the length of a request in bytes, and whether to poll between requests instead of sleeping.
    /// </summary>
    public static int Run(string[] args)
    {
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var request = new byte[int.Parse(args[1], CultureInfo.InvariantCulture)];
        new Thread(() => Serve(listener, args[0], request, bool.Parse(args[2])))
        {
            IsBackground = true,
        }.Start();

        var port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        Console.WriteLine($$"""{"url":"http://127.0.0.1:{{port}}"}""");
        Console.In.ReadToEnd();

        // Returning would dispose of the listener while the other thread waits on it.
        Environment.Exit(0);
        return 0;
    }

    private static void Serve(Socket listener, string model, byte[] request, bool polls)
    {
        using var options = new SessionOptions { IntraOpNumThreads = 1, InterOpNumThreads = 1 };
        using var session = new InferenceSession(model, options);
        using var run = new RunOptions();
        using var input = OrtValue.CreateTensorValueFromMemory(
            new float[ServingModels.Features],
            [1, ServingModels.Features]
        );
        using var output = OrtValue.CreateTensorValueFromMemory(new float[Classes], [1, Classes]);
        using var binding = session.CreateIoBinding();
        binding.BindInput(ServingModels.Input, input);
        binding.BindOutput(ServingModels.Output, output);

        while (true)
        {
            using var connection = listener.Accept();
            connection.NoDelay = true;
            connection.Blocking = !polls;
            while (Receive(connection, request))
            {
                session.RunWithBinding(run, binding);
                connection.Send(Response);
            }
        }
    }

    /// <summary>Reads one request. Returns false if the caller has closed the connection.</summary>
    private static bool Receive(Socket connection, Span<byte> request)
    {
        while (!request.IsEmpty)
        {
            var count = connection.Receive(request, SocketFlags.None, out var error);
            if (error == SocketError.WouldBlock)
                continue;
            if (count == 0)
                return false;
            request = request[count..];
        }
        return true;
    }
}
