using Microsoft.AspNetCore.Http;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Console.Layout;

/// <summary>A page of a list whose length is known.</summary>
/// <param name="Offset">The number of items before the page.</param>
/// <param name="Size">The maximum number of items on the page.</param>
/// <param name="Total">The number of items in the list.</param>
public sealed record ListPage(int Offset, int Size, long Total)
{
    /// <summary>Reads the query parameter <c>offset</c>. An offset past the end selects the last page, because lists shrink.</summary>
    internal static ListPage Of(HttpContext context, int size, long total)
    {
        var offset = QueryReading.Integer(
            context.Request,
            "offset",
            0,
            0,
            int.MaxValue - QueryReading.MaxPage
        );
        return new(
            offset < total ? offset : (int)(Math.Max(0, total - 1) / size * size),
            size,
            total
        );
    }

    /// <summary>Returns the page's items.</summary>
    internal List<T> Take<T>(IEnumerable<T> all) => [.. all.Skip(Offset).Take(Size)];
}
